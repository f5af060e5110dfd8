package io.lodestone.restore;

import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.notes.ClusterStart;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the revision at which a cluster starts that is restored with a bump. Immutable.
 *
 * <p>A new cluster starts above all {@link UsedRevisions}.
 */
@NullMarked
record StartRevision(BackupPoint point, UsedRevisions used, Consumer<String> warnings) {
  /** Stands for the members in the record of a store. */
  private static final List<String> STORE = List.of("store");

  ClusterStart forWholeCluster(RevisionBump bump) {
    long start = requested(bump);
    if (start <= used.backedUp()) {
      start = Math.addExact(used.highest(), start - point.revision());
      warnings.accept(seenByClients() + ", so the cluster starts at " + start);
    }
    return new ClusterStart(point.lineage(), point.revision(), start);
  }

  /**
   * A store's directory names no members, so any restore of the same point may be for a peer. It
   * gets the same start until the backup has reached that revision.
   */
  ClusterStart forStore(RevisionBump bump) {
    String lineage = point.lineage().toString();
    Optional<ClusterStart> peer =
        used.starts().stream()
            .filter(one -> one.members().equals(STORE) && one.cluster().isEmpty())
            .filter(one -> one.lineage().equals(lineage) && one.revision() == point.revision())
            .filter(one -> one.startRevision() == used.highest())
            .filter(one -> one.startRevision() > used.backedUp())
            .findAny();
    if (bump.isAuto() && peer.isPresent()) {
      warnings.accept(
          "this store starts at revision "
              + peer.get().startRevision()
              + ", like the one that was restored before; if that one has run without a backup,"
              + " restore all members with a larger bump");
      return peer.get();
    }
    long start = forWholeCluster(bump).startRevision();
    return new ClusterStart(lineage, point.revision(), start, Optional.empty(), STORE);
  }

  private long requested(RevisionBump bump) {
    return Math.addExact(
        point.revision(), bump.revisions(Math.max(0, used.highest() - point.revision())));
  }

  private String seenByClients() {
    return "the bump is too small: clients may have seen revision " + used.backedUp();
  }

  /**
   * Returns the start of the first of the members that are restored one by one. A number is never
   * raised here, since it is how members agree without a writable repository.
   */
  long forMember(RevisionBump bump) {
    if (!bump.isExact() && requested(bump) <= used.backedUp()) {
      warnings.accept(seenByClients() + "; restore all members with an automatic bump");
    }
    return requested(bump);
  }
}
