/**
 * Makes keys and leases agree before a stream becomes a cluster. Keys are captured by a watch and
 * leases by polling, so at any revision a stream may lack the lease of a key. etcd would keep such
 * a key for ever.
 *
 * <p>Start with {@link LeaseRepairStream}. For an earlier point, {@link LeaseHolders} decides which
 * leases end so that a lock keeps one holder, and {@link LeaseEndingStream} adds that to a stream.
 *
 * <p>{@link LeaseRefreshFilter} keeps remaining TTLs out of a backup if {@link LeaseCountdowns} can
 * compute them.
 */
@NullMarked
package io.lodestone.revisions.leases;

import org.jspecify.annotations.NullMarked;
