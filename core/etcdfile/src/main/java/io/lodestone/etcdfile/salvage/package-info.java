/**
 * Saves the keys of databases, logs and snapshots that etcd cannot open. Start at {@link
 * io.lodestone.etcdfile.salvage.Salvage}.
 *
 * <p>A row of etcd never changes, so every copy of it is as good as any other. The hard part is to
 * know whether a later row of its key is lost. So each input is a {@code Witness}, which says at
 * which positions it lacks no row. A key is current if the witnesses together lack no row after its
 * last one. Inputs are never written to.
 */
@NullMarked
package io.lodestone.etcdfile.salvage;

import org.jspecify.annotations.NullMarked;
