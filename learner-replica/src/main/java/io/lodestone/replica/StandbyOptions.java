package io.lodestone.replica;

import io.lodestone.api.Consent;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.server.config.StoreConfig;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The options of a standby; see {@link StandbyBuilder}. Immutable.
 *
 * @param at the moment to serve; empty to follow
 */
@NullMarked
record StandbyOptions(
    Standby.RepositoryOpener repository,
    StoreConfig serving,
    Optional<String> lineage,
    Duration delay,
    Optional<RecoveryTarget> at,
    Duration verifyInterval,
    Consent consent) {}
