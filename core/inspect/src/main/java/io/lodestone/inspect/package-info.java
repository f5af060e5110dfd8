/**
 * Inspections: each checks one aspect of a cluster or its backups, changes nothing, and returns
 * {@link io.lodestone.inspect.InspectionFinding}s with a hint where something is wrong or soon will
 * be. Start at {@link io.lodestone.inspect.Inspection}.
 *
 * <p>{@link io.lodestone.inspect.InspectionRunner} runs any set of them, {@link
 * io.lodestone.inspect.ClusterInspections} those that run on a schedule, and {@link
 * io.lodestone.inspect.InspectionHistory} keeps the results in a repository.
 *
 * <p>A prefix is what comes before a key's last slash; keys and prefixes are cut to 1 KiB. A scan
 * reads pages of at most 500 keys or about 1 MiB, and its memory does not grow with the number of
 * keys. Without a quorum, members are compared by what each has applied, and differing keys cannot
 * be named. If no member answers, the newest backup of every cluster in the repository is shown.
 */
package io.lodestone.inspect;
