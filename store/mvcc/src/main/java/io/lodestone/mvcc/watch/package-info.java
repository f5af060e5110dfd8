/**
 * Watchers: which keys they watch, and from which revision on. Start at {@link
 * io.lodestone.mvcc.watch.WatchHub}.
 *
 * <p>A watcher is either synced, and receives changes from the apply thread, or unsynced, and reads
 * history until it has caught up. A watcher whose buffer is full becomes unsynced at that revision:
 * nothing is buffered for it, and nobody waits for it.
 *
 * <p>Invariants: each watcher receives every matching change from its start on exactly once, in
 * order of revision, complete revisions at a time; a progress report never comes before an event of
 * its revision or an earlier one.
 *
 * <p>Threads: {@code watch} owns all watchers and calls all sinks; {@code watch-history} reads
 * storage; the apply thread only hands over.
 *
 * <p>The apply thread never waits for watchers: up to 64 MiB of changes wait for the watch thread,
 * and the rest is read from history. That happens on another thread, for one group of at most 512
 * watchers at a time.
 */
package io.lodestone.mvcc.watch;
