package io.lodestone.backup.deletions;

import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.repository.Lineage;

/**
 * A deletion that has taken a large share of some keys. It may still go on. Immutable.
 *
 * @param before the last revision that it has not touched
 * @param of how many keys the group had; 0 for a namespace
 */
record MassDeletion(KeyGroup group, long before, long keys, long of) {

  String describe() {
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
  String command(String cluster, Lineage lineage) {
    String point =
        " --cluster " + ShellWords.quote(cluster) + " --lineage " + lineage + " --at " + before;
    String name = KeyText.of(group.name());
    return switch (group.kind()) {
      case ALL -> "lodestone recover --replace-running" + point;
      case PREFIX, DEEP_PREFIX ->
          "lodestone restore keys " + ShellWords.quote("--prefix=" + name) + point;
      case KUBERNETES_TYPE ->
          "lodestone restore objects --all-namespaces"
              + point
              + " -- "
              + ShellWords.quote(group.resource());
      case NAMESPACE ->
          "lodestone restore objects " + ShellWords.quote("ns/" + name) + " --all" + point;
    };
  }
}
