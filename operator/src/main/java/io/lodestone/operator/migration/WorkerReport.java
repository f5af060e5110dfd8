package io.lodestone.operator.migration;

import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdMigrationStatus;
import java.util.List;
import java.util.Optional;

/**
 * What the worker of a migration reports. Immutable.
 *
 * @param generation of the spec that {@code ready} refers to
 * @param ended whether the migration is over, and the clients are on the side that takes writes
 * @param awaitsSeed whether the operator should write the destination's volumes
 */
record WorkerReport(
    long generation,
    Assessment ready,
    List<String> plan,
    Optional<EtcdMigrationStatus.MoveProgress> progress,
    boolean ended,
    boolean awaitsSeed) {}
