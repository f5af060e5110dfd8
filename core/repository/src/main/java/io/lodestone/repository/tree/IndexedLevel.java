package io.lodestone.repository.tree;

import io.lodestone.api.tree.TreeLevel;
import java.util.Optional;

/**
 * A page of a backup's tree, or the progress towards it.
 *
 * @param level empty while the backup is still being read
 * @param changesRead how many puts and deletions of the backup were read so far
 */
public record IndexedLevel(Optional<TreeLevel> level, long changesRead) {}
