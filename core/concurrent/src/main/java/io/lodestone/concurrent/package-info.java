/**
 * Makes the threads of all modules ({@link io.lodestone.concurrent.Threads}), and computes the
 * pauses between failed attempts ({@link io.lodestone.concurrent.Backoff}). Depends only on the
 * JDK.
 */
@NullMarked
package io.lodestone.concurrent;

import org.jspecify.annotations.NullMarked;
