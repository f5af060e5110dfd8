/**
 * Runs blocking code in virtual time, so that a seed repeats a run exactly. Start with {@link
 * io.lodestone.testkit.simulation.Simulation}.
 *
 * <p>Only one thread of a simulation runs at a time, so its state needs no locks. The code under
 * test must wait only through its scheduler. It must not sleep while it holds a real lock: another
 * simulated thread that asks for that lock would block the whole simulation.
 */
@NullMarked
package io.lodestone.testkit.simulation;

import org.jspecify.annotations.NullMarked;
