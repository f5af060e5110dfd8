package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.repository.Lineage;
import java.time.Instant;

/**
 * A deletion that has taken a large share of some keys. It may still go on. Immutable.
 *
 * @param before the last revision that it has not touched
 * @param of how many keys the group had; 0 for a namespace
 * @param prefix what all deleted keys begin with
 */
public record MassDeletion(KeyGroup group, long before, long keys, long of, ByteString prefix) {

  /** Returns the deletion as a lineage records it. */
  public DeletionIncident toIncident(Instant at) {
    String where = prefix.isEmpty() ? "" : " that begin with " + KeyText.of(prefix);
    return new DeletionIncident(
        before,
        at,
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
   */
  public String command(String cluster, Lineage lineage) {
    String point =
        " --cluster " + ShellWords.quote(cluster) + " --lineage " + lineage + " --at " + before;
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
}
