package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.Undo;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * A deletion that has taken a large share of some keys. It may still go on. Immutable.
 *
 * @param revision that of the last deletion that was counted
 * @param of how many keys the group had; 0 for a namespace
 */
public record MassDeletion(KeyGroup group, long revision, long keys, long of) {
  /** A narrower group names a deletion if it has this share of the widest one's keys. */
  private static final double NEARLY_ALL = 0.9;

  /** Of the groups that lost keys in one incident, returns the one that describes it best. */
  static Optional<MassDeletion> naming(Collection<MassDeletion> together) {
    long most = together.stream().mapToLong(MassDeletion::keys).max().orElse(0);
    return together.stream()
        .filter(one -> (double) one.keys >= NEARLY_ALL * (double) most)
        .max(Comparator.comparing(one -> one.group.kind()));
  }

  /** Returns the deletion as a lineage records it. */
  public DeletionIncident toIncident(DeletionHistory.Alarm start) {
    ByteString prefix = start.own().prefix();
    String where = prefix.isEmpty() ? "" : " that begin with " + KeyText.of(prefix);
    return new DeletionIncident(
        start.widest().before(),
        start.widest().at(),
        group.isOfObjects() ? describe() : keys + " keys" + where + " were deleted");
  }

  public String describe() {
    String share = keys + " of " + of;
    return switch (group.kind()) {
      case ALL -> share + " keys were deleted";
      case PREFIX, DEEP_PREFIX ->
          share + " keys that begin with " + KeyText.of(group.name()) + " were deleted";
      case KUBERNETES_TYPE -> share + " " + group.resource() + " were deleted";
      case NAMESPACE -> "the namespace " + KeyText.of(group.name()) + " was deleted";
    };
  }

  /**
   * The command line that brings the keys back, for a cluster that the settings name. Whoever may
   * write a key chooses a part of it, and a person pastes it into a shell.
   *
   * @param start empty if the backup does not have the deletion yet
   */
  public String command(String cluster, Lineage lineage, Optional<DeletionHistory.Alarm> start) {
    String at = ShellWords.quote(start.map(this::point).orElse("before the last mass deletion"));
    String point =
        " --cluster " + ShellWords.quote(cluster) + " --lineage " + lineage + " --at " + at;
    String name = KeyText.of(group.name());
    String restoreKeys = "lodestone restore keys " + ShellWords.quote("--prefix=" + name) + point;
    String source =
        group.etcdPrefix().equals(KeyGroup.REGISTRY)
            ? point
            : " --etcd-prefix " + group.etcdPrefix() + point;
    return switch (group.kind()) {
      case ALL -> "lodestone recover --replace-running" + point;
      case PREFIX, DEEP_PREFIX -> restoreKeys;
      case KUBERNETES_TYPE ->
          // A restore of objects cannot decode OpenShift's own kinds.
          group.etcdPrefix().equals(KeyGroup.OPENSHIFT_KINDS)
              ? restoreKeys
              : "lodestone restore objects --all-namespaces"
                  + source
                  + " -- "
                  + ShellWords.quote(group.resource());
      case NAMESPACE ->
          "lodestone restore objects " + ShellWords.quote("ns/" + name) + " --all" + source;
    };
  }

  /** The deletion may still go on, so an undo names only its start. */
  private String point(DeletionHistory.Alarm start) {
    return group.kind() == KeyGroup.Kind.ALL
        ? Long.toString(start.widest().before())
        : Undo.ofDeletionFrom(start.own().before() + 1).toString();
  }
}
