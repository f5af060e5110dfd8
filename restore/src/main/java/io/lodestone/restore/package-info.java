/**
 * Restores: any source, at any point, into any target. Start at {@link
 * io.lodestone.restore.Restore}, which every front end calls. What is written becomes visible in
 * one step at the end or not at all; that is the sinks' promise. A restore runs on the calling
 * thread, and reads ahead on threads that end with it.
 */
package io.lodestone.restore;
