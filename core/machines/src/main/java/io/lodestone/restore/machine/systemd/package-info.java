/**
 * Finds, installs and retires etcd as a systemd unit, and writes the unit of automatic repair.
 * Start at {@code SystemdPlatform}.
 */
@NullMarked
package io.lodestone.restore.machine.systemd;

import org.jspecify.annotations.NullMarked;
