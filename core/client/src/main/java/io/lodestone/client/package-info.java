/**
 * The client for running etcd clusters. {@link io.lodestone.client.EtcdConnection} reaches the
 * members, {@link io.lodestone.client.EtcdClusterSource} follows all their changes as a stream of
 * revisions.
 *
 * <p>Start reading at {@code EtcdClusterSource}, then {@code ResumingWatcher} (the thread that
 * keeps the watch alive), {@code Spool} (the queue to the reader) and {@code ClusterRevisionStream}
 * (the reader's end).
 *
 * <p>{@code PrefixSource} follows the keys below a prefix for users who may read no others; it is
 * simpler throughout, and the following is about complete clusters.
 *
 * <p>Invariants: a watch is armed on a member before that member's snapshot is taken; only complete
 * revisions leave the spool, each once, without a gap; a watch is resumed after the last complete
 * revision and never at the compact revision; every answer is checked to be of the same cluster;
 * the thread that reads a watch never waits for the reader of the stream.
 */
package io.lodestone.client;
