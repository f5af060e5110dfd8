/**
 * When and what to back up. {@link Backup} joins a running cluster to a repository: a base, then
 * all changes, flushed at short intervals; start there.
 *
 * <p>A backup runs on the thread that calls it. The package {@code daemon} runs many, by settings
 * and schedules.
 */
package io.lodestone.backup;
