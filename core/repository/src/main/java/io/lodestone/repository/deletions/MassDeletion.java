package io.lodestone.repository.deletions;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Undo;
import java.util.Optional;
import java.util.Set;

/**
 * A deletion that has taken a large share of some keys. It may still go on. Immutable.
 *
 * @param together the groups that lost keys at the same time, with {@code group}
 * @param firstRemoval the revision of the first tombstone that the alarm has counted
 * @param revision that of the last one; {@link DeletionFinder#startOf} goes back from there
 * @param of how many keys the group had; 0 for a namespace
 * @param prefix what all deleted keys begin with
 */
public record MassDeletion(
    KeyGroup group,
    Set<KeyGroup> together,
    long firstRemoval,
    long revision,
    long keys,
    long of,
    ByteString prefix) {

  public MassDeletion {
    together = Set.copyOf(together);
  }

  static MassDeletion of(DeclineTracker.Decline decline, long keys, long of) {
    return new MassDeletion(
        decline.group(),
        Set.of(decline.group()),
        decline.before() + 1,
        decline.revision(),
        keys,
        of,
        decline.prefix());
  }

  MassDeletion with(Set<KeyGroup> others) {
    return new MassDeletion(
        group, Sets.union(together, others), firstRemoval, revision, keys, of, prefix);
  }

  MassDeletion alone() {
    return new MassDeletion(group, Set.of(group), firstRemoval, revision, keys, of, prefix);
  }

  MassDeletion grownTo(DeclineTracker.Decline decline) {
    return new MassDeletion(
        group, together, firstRemoval, revision, decline.fallen(), of, decline.prefix());
  }

  /** Whether a key is in one of its groups, or is the namespace or CRD of one. */
  boolean concerns(ByteString key) {
    return KeyGroup.of(key).stream().anyMatch(together::contains)
        || together.stream().anyMatch(one -> one.owner().equals(Optional.of(key)));
  }

  /** Returns the deletion as a lineage records it. */
  public DeletionIncident toIncident(Deletion start) {
    String where = prefix.isEmpty() ? "" : " that begin with " + KeyText.of(prefix);
    return new DeletionIncident(
        start.before(),
        start.at(),
        switch (group.kind()) {
          case ALL, PREFIX, DEEP_PREFIX -> keys + " keys" + where + " were deleted";
          case KUBERNETES_TYPE, NAMESPACE -> describe();
        });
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
  public String command(String cluster, Lineage lineage, Optional<DeletionFinder.Start> start) {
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
  private String point(DeletionFinder.Start start) {
    return group.kind() == KeyGroup.Kind.ALL
        ? Long.toString(start.widest().before())
        : Undo.ofDeletionFrom(start.named()).toString();
  }
}
