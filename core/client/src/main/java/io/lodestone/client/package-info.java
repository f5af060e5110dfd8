/**
 * The client for running etcd clusters. {@link io.lodestone.client.EtcdConnection} reaches the
 * members, {@code EtcdClusterSource} follows all their changes as a stream of revisions.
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
 *
 * <p>A user whose only role has one prefix may, on etcd 3.4.23 and 3.5.30, read and watch below it
 * at any revision, request progress, list and grant leases, read their TTLs, list members and
 * alarms, and read its own user and role. It may not take snapshots, ask for HashKV, or list users
 * and roles. 3.5, unlike 3.4, also refuses Status, the auth revision and compactions.
 *
 * <p>The thread that reads a watch never waits for its consumer, since etcd sends a backlog slowly:
 * 16 MiB wait in memory, then up to 8 GiB in the spool, and then the stream fails. A second thread
 * polls leases, the compact revision and users, and a third downloads a snapshot while the watch
 * goes on.
 *
 * <p>Subpackages: {@code follow} has the sources and those threads, {@code spool} that queue,
 * {@code transport} the additions to gRPC, {@code members} changes the members, and {@code tree}
 * lists keys as folders.
 *
 * <h2>Classes by job</h2>
 *
 * <ul>
 *   <li><b>Connect.</b> {@link EtcdConnection}, {@link ClientOptions}, {@link Endpoint}, {@link
 *       TlsOptions}, {@link SrvDiscovery}. Internal: {@code ClusterIdentity}.
 *   <li><b>Open channels.</b> {@link Channels}, {@link ProcessEventLoop}, {@link
 *       AnyHostResolverProvider}, {@link HttpClientUrl}. Internal: {@code UnixChannels}.
 *   <li><b>Log in.</b> {@link Credentials}, {@link AuthRetries}. Internal: {@code ConnectionLogin},
 *       {@code AuthStatusSupport}.
 *   <li><b>Send requests and report failures.</b> {@link RetryingCalls}, {@link PagedRange}, {@link
 *       StreamingResponses}, {@link UnavailableException}, {@link ClientRemedy}, {@link
 *       ClusterSide}. Internal: {@code CallFailures}.
 *   <li><b>Follow a cluster.</b> {@code EtcdClusterSource}, {@link FollowOptions}. Internal: {@code
 *       ClusterRevisionStream}.
 *   <li><b>Keep a watch open.</b> {@link KeyspaceWatch}. Internal: {@code ResumingWatcher}, {@code
 *       WatchRetryPolicy}, {@code WatchFragmentationChoice}.
 *   <li><b>Poll what a watch does not report.</b> {@link UserGrants}. Internal: {@code AuthProbe},
 *       {@code ClusterStatePoller}, {@code PolledClusterState}, {@code LeaseTracker}.
 *   <li><b>Download snapshots.</b> {@code ClusterSnapshotSource}, {@link SnapshotDecoder}, {@link
 *       SnapshotProgress}. Internal: {@code SnapshotCapture}, {@code SnapshotDownload}, {@code
 *       SnapshotDelivery}.
 *   <li><b>Read a prefix or kine.</b> {@code PrefixSource}, {@code PrefixSnapshotSource}, {@code
 *       KineSource}. Internal: {@code PrefixStream}, {@code PrefixSnapshotReader}, {@code Kine}.
 *   <li><b>Examine a cluster.</b> {@link ClusterSurvey}, {@link MemberListing}, {@link
 *       AdvertisedUrls}, {@link QuorumProbe}, {@link CompactionProbe}, {@link DivergenceProbe},
 *       {@link CommonRevision}, {@link LeaseReader}, {@link KeysWithoutLease}, {@link
 *       MetricsScraper}.
 *   <li><b>Control replicas and proxies.</b> {@link ReplicaControl}, {@link ReplicaState}, {@link
 *       ProxyAdminClient}.
 * </ul>
 */
package io.lodestone.client;
