/**
 * Saves the keys of databases, logs and snapshots that etcd cannot open. Start at {@link
 * io.lodestone.etcdfile.salvage.Salvage}.
 *
 * <p>A row of etcd never changes, so every copy of it is as good as any other. The hard part is to
 * know whether a later row of its key is lost. So each input is a {@code Witness}, which says at
 * which positions it lacks no row. A key is current if the witnesses together lack no row after its
 * last one. Inputs are never written to.
 *
 * <p>{@code DamagedBoltFile} follows each tree as far as pages are whole, finds swapped pages by
 * their numbers, and searches for the newest root if the meta pages are lost. Rows of unreachable
 * pages count unless a compaction has removed them. {@code Evidence} applies each log to the oldest
 * exact state that it continues, and never to a state with doubts, since a transaction could take
 * the other branch. For {@code MergedState}, a key is certain if no revision after its last change
 * is missing from all inputs together. A value that ends with eight zeros in a sector of their own
 * is taken for lost.
 */
@NullMarked
package io.lodestone.etcdfile.salvage;

import org.jspecify.annotations.NullMarked;
