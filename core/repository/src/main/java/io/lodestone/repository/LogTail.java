package io.lodestone.repository;

import io.lodestone.repository.chain.WriterStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * How far a lineage's backup reaches, and who writes it. Immutable.
 *
 * @param revision the last complete revision
 * @param at the last time at which the cluster had no later revision
 */
public record LogTail(long revision, Instant at, Optional<WriterStatus> writer) {}
