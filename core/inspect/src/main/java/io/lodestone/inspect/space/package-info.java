/**
 * Gives a cluster room below its quota: compacts, defragments one member after another, and disarms
 * the NOSPACE alarm. Start at {@link io.lodestone.inspect.space.Reclaim}. Everything runs on the
 * caller's thread.
 */
@NullMarked
package io.lodestone.inspect.space;

import org.jspecify.annotations.NullMarked;
