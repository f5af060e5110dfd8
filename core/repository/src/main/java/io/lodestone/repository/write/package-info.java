/**
 * The parts of a {@link io.lodestone.repository.RepositoryWriter}: builds bases, uploads parts, and
 * keeps the heartbeat.
 */
package io.lodestone.repository.write;
