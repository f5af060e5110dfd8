/**
 * Reads a backup log while it grows, for a copy that has everything up to some revision. Start at
 * {@code LogFeed}. Needs only read access, and runs on the caller's thread.
 */
@NullMarked
package io.lodestone.repository.follow;

import org.jspecify.annotations.NullMarked;
