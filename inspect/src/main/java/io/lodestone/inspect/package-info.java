/**
 * Inspections: each checks one aspect of a cluster or its backups, changes nothing, and returns
 * {@link io.lodestone.inspect.InspectionFinding}s with a hint where something is wrong or soon will
 * be. Start at {@link io.lodestone.inspect.Inspection}.
 *
 * <p>{@link io.lodestone.inspect.InspectionRunner} runs any set of them, {@link
 * io.lodestone.inspect.ClusterInspections} those that run on a schedule, and {@link
 * io.lodestone.inspect.InspectionHistory} keeps the results in a repository.
 */
package io.lodestone.inspect;
