/** Checks logins against the users of a backup, and gives a restored root another password. */
@NullMarked
package io.lodestone.restore.users;

import org.jspecify.annotations.NullMarked;
