/**
 * Finds the base and the entries for a revision or time, from headers alone, and streams them.
 * Start with {@link RecoveryPointIndex}.
 */
package io.lodestone.repository.point;
