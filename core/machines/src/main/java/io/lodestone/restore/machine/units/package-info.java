/** Reads and controls systemd units, and describes the agent's. Start at {@code UnitFile}. */
@NullMarked
package io.lodestone.restore.machine.units;

import org.jspecify.annotations.NullMarked;
