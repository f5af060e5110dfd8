/**
 * Makes keys and leases agree before a stream becomes a cluster. Keys are captured by a watch and
 * leases by polling, so at any revision a stream may lack the lease of a key. etcd would keep such
 * a key for ever.
 *
 * <p>Start with {@link LeaseRepairStream}. {@link HolderChanges} compares a restored point with the
 * newest state.
 */
@NullMarked
package io.lodestone.revisions.leases;

import org.jspecify.annotations.NullMarked;
