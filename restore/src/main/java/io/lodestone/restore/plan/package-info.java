/**
 * What a recovery or a rejoin will do, and how it reports its progress. All machines of a recovery
 * share one {@code RecoveryPlan}, and each has its own {@code MachinePlan}.
 */
@NullMarked
package io.lodestone.restore.plan;

import org.jspecify.annotations.NullMarked;
