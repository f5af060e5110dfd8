/**
 * Finds out what state a backup is in. {@link RepositoryVerifier} reads every object, {@link
 * PresenceCheck} looks for missing ones, and {@link VerdictReader} sums up the results.
 *
 * <p>To compare with the newest hash of the source, a verification reads the base and the log after
 * it three times. It counts objects of writers that died as orphans; a compaction or an expiry that
 * covers their entry removes them.
 */
package io.lodestone.repository.verify;
