/**
 * Finds out how etcd runs on a machine, and stops and starts it. {@link
 * io.lodestone.restore.machine.InstallationFinder} asks each {@link
 * io.lodestone.restore.machine.Platform} about a {@link io.lodestone.restore.machine.Machine}, and
 * returns an {@link io.lodestone.restore.machine.Installation}: plain data, which stays true while
 * manifests are moved.
 */
@NullMarked
package io.lodestone.restore.machine;

import org.jspecify.annotations.NullMarked;
