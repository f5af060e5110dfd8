/**
 * Keeps leases alive while their clients and their keys are on different clusters. Start at {@link
 * LeaseGuard}; docs/internals/adr/0029 has the reasons.
 */
@NullMarked
package io.lodestone.migrate.leases;

import org.jspecify.annotations.NullMarked;
