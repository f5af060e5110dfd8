/**
 * Passes the source's revisions and users to the destination. Start at {@link CatchUpReplication}.
 */
@NullMarked
package io.lodestone.migrate.follow;

import org.jspecify.annotations.NullMarked;
