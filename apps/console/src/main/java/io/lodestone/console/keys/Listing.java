package io.lodestone.console.keys;

import io.lodestone.api.tree.TreeLevel;
import java.util.Optional;

/**
 * A page of the tree, or the progress towards it. Immutable.
 *
 * @param level empty while the backup is still being read
 * @param changesRead how many puts and deletions of the backup were read so far
 * @param byCluster whether the running cluster has listed it, and not the backup
 */
public record Listing(Optional<TreeLevel> level, long changesRead, boolean byCluster) {
  static Listing ofCluster(TreeLevel level) {
    return new Listing(Optional.of(level), 0, true);
  }
}
