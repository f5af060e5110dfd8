/**
 * The agent that runs for years: {@link AgentDaemon} has one {@link ClusterWorker} for each cluster
 * of its settings; start there.
 *
 * <p>Any number of agents may have the same settings. For each cluster one of them writes: it holds
 * a {@link AgentLease} in the cluster, and the log's epoch in the repository. The lease decides who
 * tries; the epoch alone protects the log, whatever happens to the lease.
 *
 * <p>Clusters share nothing but the schedules' clock, so that what fails for one leaves the others
 * alone. Each cluster has one thread that writes the backup, one that renews the lease, one for its
 * scheduled tasks, and one for inspections, which also run while the cluster is down. Each receiver
 * of notifications has its own thread, so that none delays a backup or another receiver.
 */
package io.lodestone.backup.daemon;
