/**
 * Decides how a command reaches its cluster and its repository; start at {@link
 * io.lodestone.backup.access.AccessResolver}.
 */
@NullMarked
package io.lodestone.backup.access;

import org.jspecify.annotations.NullMarked;
