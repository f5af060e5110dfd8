/**
 * Finds out what state a backup is in. {@link RepositoryVerifier} reads every object, {@link
 * PresenceCheck} looks for missing ones, and {@link VerdictReader} sums up the results.
 */
package io.lodestone.repository.verify;
