/**
 * Reads a running cluster as a stream of revisions; start at {@code EtcdClusterSource}. {@code
 * ResumingWatcher} keeps a watch open, {@code ClusterStatePoller} polls what it does not report,
 * and {@code ClusterRevisionStream} delivers both. {@code PrefixStream} does the same for a prefix.
 */
package io.lodestone.client.follow;
