/**
 * Compares the users of a point with the present ones, checks logins against them, and gives
 * restored users other passwords. Start with {@link io.lodestone.restore.users.UserChanges}.
 */
@NullMarked
package io.lodestone.restore.users;

import org.jspecify.annotations.NullMarked;
