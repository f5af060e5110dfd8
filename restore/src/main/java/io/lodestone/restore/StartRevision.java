package io.lodestone.restore;

import io.lodestone.repository.ClusterStart;
import io.lodestone.repository.UsedRevisions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the revision at which a cluster starts that is restored with a bump. Immutable.
 *
 * <p>A new cluster starts above all {@link UsedRevisions}. Members that are restored one by one
 * must all start at the same revision, though, so they take the one that the first has recorded.
 */
@NullMarked
record StartRevision(BackupPoint point, UsedRevisions used, Consumer<String> warnings) {
  ClusterStart choose(RevisionBump bump, RestoreTarget target) {
    if (!(target instanceof DataDirectories directories)) {
      return forWholeCluster(bump);
    }
    String cluster = Long.toHexString(directories.cluster().clusterId());
    List<String> written = List.copyOf(directories.dataDirectories().keySet());
    int size = directories.cluster().members().size();
    long start =
        written.size() == size
            ? forWholeCluster(bump).startRevision()
            : forMember(bump, cluster, written.get(0), size);
    return new ClusterStart(
        point.lineage().toString(),
        point.revision(),
        start,
        Optional.of(cluster),
        written,
        Optional.empty());
  }

  ClusterStart forWholeCluster(RevisionBump bump) {
    long start = requested(bump);
    if (start <= used.backedUp()) {
      start = Math.addExact(used.highest(), start - point.revision());
      warnings.accept(seenByClients() + ", so the cluster starts at " + start);
    }
    return new ClusterStart(point.lineage(), point.revision(), start);
  }

  /** Returns the start of the first of the members that are restored one by one. */
  long forMember(RevisionBump bump) {
    return requested(bump);
  }

  private long requested(RevisionBump bump) {
    return Math.addExact(
        point.revision(), bump.revisions(Math.max(0, used.highest() - point.revision())));
  }

  private String seenByClients() {
    return "the bump is too small: clients may have seen revision " + used.backedUp();
  }

  /** A number is never raised here, since it is how members agree without a writable repository. */
  private long forMember(RevisionBump bump, String cluster, String member, int size) {
    if (bump.isAuto()) {
      return startOfPeers(cluster, member, size).orElseGet(() -> requested(bump));
    }
    if (requested(bump) <= used.backedUp()) {
      warnings.accept(
          seenByClients()
              + "; unless this member joins others that have the same bump, restore all with an automatic one");
    }
    return requested(bump);
  }

  private OptionalLong startOfPeers(String cluster, String member, int size) {
    List<ClusterStart> ofCluster =
        used.starts().stream().filter(one -> one.cluster().equals(Optional.of(cluster))).toList();
    long newest = ofCluster.stream().mapToLong(ClusterStart::startRevision).max().orElse(0);
    Set<String> written =
        ofCluster.stream()
            .filter(
                one ->
                    one.startRevision() == newest
                        && one.revision() == point.revision()
                        && one.lineage().equals(point.lineage().toString()))
            .flatMap(one -> one.members().stream())
            .collect(Collectors.toSet());
    boolean hasRun = newest <= used.backedUp();
    boolean isLate =
        !written.contains(member)
            && written.size() > size / 2
            && newest > point.revision() + point.leftOutRevisions();
    if (written.isEmpty() || (hasRun && !isLate)) {
      return OptionalLong.empty();
    }
    if (hasRun || written.contains(member)) {
      warnings.accept(
          member
              + " starts at revision "
              + newest
              + ", like the members that were restored before; if you are replacing"
              + " a cluster that has run since, restore all members with a new cluster token");
    }
    return OptionalLong.of(newest);
  }
}
