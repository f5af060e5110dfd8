/**
 * Ships the source's revisions to a new cluster of stock etcd as entries of its Raft log. Start
 * reading at {@link io.lodestone.migrate.shipping.ShippingSink}; docs/internals/adr/0025 has the
 * reasons.
 *
 * <p>The members are seeded together with as many {@link
 * io.lodestone.migrate.shipping.Placeholders}, voters that never run. So they cannot elect a
 * leader, and follow the migration, which speaks for one placeholder. Removing the placeholders
 * hands the cluster over to them.
 *
 * <p>Invariants: an entry is committed only when every member has it, so the migration keeps no log
 * of its own. Each run writes entries of a new term, which it records in the journal first.
 */
@NullMarked
package io.lodestone.migrate.shipping;

import org.jspecify.annotations.NullMarked;
