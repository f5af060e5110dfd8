/**
 * Reads what a backup knows about leases after the point that is restored: see {@link LaterLog}.
 */
@NullMarked
package io.lodestone.restore.leases;

import org.jspecify.annotations.NullMarked;
