/**
 * Knows all platforms. {@code InstallationFinder} asks them for a machine's members, and {@code
 * Platforms} returns the one that runs a member.
 */
@NullMarked
package io.lodestone.restore.machine.find;

import org.jspecify.annotations.NullMarked;
