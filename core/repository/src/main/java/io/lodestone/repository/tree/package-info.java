/**
 * Lists the keys of a backup as a tree. A backup is ordered by revision, so that takes a pass over
 * it, which fills an index in key order. {@link io.lodestone.repository.tree.BackupTree} serves one
 * revision on the caller's thread. {@link io.lodestone.repository.tree.MomentIndexes} serves many
 * readers and revisions, from passes on threads that its caller provides.
 */
@NullMarked
package io.lodestone.repository.tree;

import org.jspecify.annotations.NullMarked;
