/**
 * Compares the objects at two revisions of a backup, field by field, and tells who changed them.
 * Start at {@link io.lodestone.kubernetes.diff.ClusterDiff}. Confined to the caller's thread.
 */
package io.lodestone.kubernetes.diff;
