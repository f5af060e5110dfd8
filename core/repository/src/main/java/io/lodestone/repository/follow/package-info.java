/**
 * Follows a backup while it grows, for a standby. Start at {@link LogFeed}. Needs only read access,
 * and runs on the caller's thread.
 */
@NullMarked
package io.lodestone.repository.follow;

import org.jspecify.annotations.NullMarked;
