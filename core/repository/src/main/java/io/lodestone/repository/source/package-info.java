/**
 * Reads a backup as a stream of revisions, for a restore. Start at {@link RepositorySource}; a
 * {@link RecoveryTarget} is the point that a person asks for.
 */
@NullMarked
package io.lodestone.repository.source;

import org.jspecify.annotations.NullMarked;
