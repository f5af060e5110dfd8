/**
 * Watches of many clients on few watchers of the cluster. Start at {@link
 * io.lodestone.proxy.watch.SharedWatch}.
 *
 * <p>Every watch is first created in the cluster, with its client's token and start revision. So
 * the cluster itself checks permission and compaction, and says where "now" is. Once it has caught
 * up, it is merged with the other watches of its range, and its own watcher is cancelled. All state
 * is confined to the proxy thread.
 */
package io.lodestone.proxy.watch;
