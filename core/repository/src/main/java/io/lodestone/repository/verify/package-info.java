/**
 * Checks the contents of a backup. {@link RepositoryVerifier} reads every object, and {@link
 * SnapshotComparator} and {@link CopyComparison} compare it with another copy of the cluster.
 *
 * <p>To compare with the newest hash of the source, a verification reads the base and the log after
 * it three times. It counts objects of writers that died as orphans; a compaction or an expiry that
 * covers their entry removes them.
 */
package io.lodestone.repository.verify;
