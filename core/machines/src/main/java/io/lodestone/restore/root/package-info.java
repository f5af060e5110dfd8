/**
 * Does root's work on files and programs, so that no other user can redirect it. Code that changes
 * a machine uses {@link io.lodestone.restore.root.RootFiles} and {@link
 * io.lodestone.restore.root.RootPrograms} instead of the JDK; {@code ArchitectureTest} checks that.
 *
 * <ul>
 *   <li>A path is resolved one name at a time, and only root's links are followed.
 *   <li>A folder that another user could rename is held open, and reached through {@code
 *       /proc/self/fd}.
 *   <li>New files are completed in a folder that only root can enter, and then renamed into place.
 *   <li>A program that another user could replace runs as that user, or not at all.
 * </ul>
 *
 * <p>A process that is not root has no rights to lend, and gets the JDK's plain behaviour.
 */
@NullMarked
package io.lodestone.restore.root;

import org.jspecify.annotations.NullMarked;
