/**
 * The engine: etcd's keyspace with its history, leases, alarms, users and members on RocksDB. Start
 * reading at {@link Engine}; {@code docs/formats/engine.md} gives the bytes, {@code
 * docs/internals/adr/0004} says why its commands are etcd's own.
 *
 * <p>The apply thread is the only writer. Readers use an {@link EngineView}, which does not change
 * under them.
 *
 * <p>The apply thread is the only writer. {@code apply.Applier} applies a batch in order, {@code
 * apply.KeyChanges} gives each key its revision, and {@code rocks.BatchWriter} stores the batch.
 * {@code HeadCache} (up to 16 MiB) spares the read of a key's last version, a quarter of a put,
 * unless a watcher wants previous values. {@code watch.WatchHub} then owns the events on its own
 * thread.
 *
 * <p>Rejected after measuring: Zstandard for the history (4 to 10 microseconds more for each put),
 * syncing the redo log on another thread (no more puts), and caching each key's last row during a
 * compaction (no cheaper than a seek). Not tried: applying the next batch during a sync, and
 * RocksDB's blob files.
 */
package io.lodestone.mvcc;
