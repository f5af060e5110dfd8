/**
 * Makes the threads of all modules ({@link io.lodestone.concurrent.Threads}), runs their periodic
 * tasks ({@link io.lodestone.concurrent.PeriodicTasks}), and computes the pauses between failed
 * attempts ({@link io.lodestone.concurrent.Backoff}). Depends only on the JDK and SLF4J.
 *
 * <p>{@code ArchitectureTest} checks that every thread outside of libraries comes from {@code
 * Threads}. To find the owner of a thread in a dump, search the sources for its name. On SIGTERM, a
 * command gets 30 s to stop before the process ends.
 */
@NullMarked
package io.lodestone.concurrent;

import org.jspecify.annotations.NullMarked;
