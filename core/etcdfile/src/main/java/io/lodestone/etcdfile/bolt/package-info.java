/**
 * bbolt files: pages, trees, buckets, read and written without mapping them.
 *
 * <p>Start at {@link io.lodestone.etcdfile.bolt.BoltFile} for reading and {@link
 * io.lodestone.etcdfile.bolt.BoltWriter} for writing; the format's constants are in {@code
 * BoltLayout}. Invariants: no length found in a file is used before it was compared with the file's
 * size; memory is bounded by the largest page, never by the file. Files and buckets are
 * thread-safe, cursors and writers confined to one thread.
 */
package io.lodestone.etcdfile.bolt;
