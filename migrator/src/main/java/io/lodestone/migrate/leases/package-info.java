/**
 * Keeps leases alive while their clients and their keys are on different clusters. Start at {@link
 * LeaseBridge}.
 */
@NullMarked
package io.lodestone.migrate.leases;

import org.jspecify.annotations.NullMarked;
