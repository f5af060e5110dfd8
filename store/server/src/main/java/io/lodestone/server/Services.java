package io.lodestone.server;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.lodestone.api.LeaseId;
import io.lodestone.auth.Authenticator;
import io.lodestone.auth.TokenProvider;
import io.lodestone.mvcc.ChangeListener;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.Leases;
import io.lodestone.mvcc.watch.WatchHub;
import io.lodestone.ports.call.MemoryLimiter;
import io.lodestone.ports.call.UnreadResponses;
import io.lodestone.raft.RaftConfig;
import io.lodestone.server.auth.AuthService;
import io.lodestone.server.call.Access;
import io.lodestone.server.call.ResponseHeaders;
import io.lodestone.server.cluster.ClusterService;
import io.lodestone.server.cluster.Membership;
import io.lodestone.server.concurrency.ConcurrencyStoreClient;
import io.lodestone.server.concurrency.ElectionObservers;
import io.lodestone.server.concurrency.ElectionService;
import io.lodestone.server.concurrency.KeyDeletionWatch;
import io.lodestone.server.concurrency.LockService;
import io.lodestone.server.concurrency.LockWaiters;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.server.kv.KvService;
import io.lodestone.server.kv.Quota;
import io.lodestone.server.kv.RangeReads;
import io.lodestone.server.kv.ResponseMemoryLimit;
import io.lodestone.server.kv.ResponseSizeGuard;
import io.lodestone.server.lease.LeaseCheckpoints;
import io.lodestone.server.lease.LeaseExpiry;
import io.lodestone.server.lease.LeaseService;
import io.lodestone.server.lease.LeaseTimes;
import io.lodestone.server.maintenance.MaintenanceService;
import io.lodestone.server.maintenance.Snapshots;
import io.lodestone.server.metrics.ServerMetrics;
import io.lodestone.server.proposal.ProposalSubmitter;
import io.lodestone.server.proposal.Proposals;
import io.lodestone.server.proposal.RequestIds;
import io.lodestone.server.watch.WatchService;
import java.util.List;

/** Creates the gRPC services over one engine, and connects them. Immutable. */
final class Services {
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

  /** Responses to clients may take the JVM's maximum memory divided by this. */
  private static final int ANSWERS_PART = 4;

  /** The same for requests on their way through the log, which needs several copies of each. */
  private static final int PROPOSALS_PART = 8;

  final ResponseHeaders headers;
  final Access access;
  final Authenticator logins;
  final ProposalSubmitter submissions;
  final Proposals proposals;
  final LeaseExpiry leaseExpiry;
  final LeaseCheckpoints leaseCheckpoints;
  final ResponseMemoryLimit answers;
  final UnreadResponses unreadEvents;
  final RangeReads reads;
  final WatchHub watches;
  final List<BindableService> all;
  final List<ChangeListener> listeners;

  Services(
      StoreConfig config,
      Engine engine,
      Proposals proposals,
      Membership membership,
      LeaseTimes leaseTimes,
      TokenProvider tokens,
      Snapshots snapshots,
      ResponseHeaders headers,
      ServerMetrics metrics,
      ServerThreadPools pools) {
    this.headers = headers;
    this.proposals = proposals;
    logins =
        new Authenticator(() -> engine.auth().view(), tokens, config.bcryptCost(), pools.logins);
    access = new Access(() -> engine.auth().view(), logins, id -> keysOf(engine.leases(), id));
    RequestIds ids = new RequestIds(headers.memberId(), System.currentTimeMillis());
    submissions =
        new ProposalSubmitter(
            proposals,
            ids,
            access,
            logins::root,
            config.limits().maxRequestBytes(),
            MemoryLimiter.ofMemory(PROPOSALS_PART),
            RaftConfig.requestTimeout(config.electionTimeout()));
    Quota quota = new Quota(engine, submissions, headers.memberId(), quotaBytes(config));
    answers = new ResponseMemoryLimit(MemoryLimiter.ofMemory(ANSWERS_PART));
    unreadEvents = new UnreadResponses(MemoryLimiter.ofMemory(ANSWERS_PART));
    RangeReads reads =
        new RangeReads(
            engine, proposals, access, headers, metrics.keyspace(), answers, pools.reads);
    leaseExpiry = new LeaseExpiry(engine.leases(), submissions, metrics.leases()::expired);
    leaseCheckpoints = new LeaseCheckpoints(engine.leases(), submissions::submitOwn);
    ConcurrencyStoreClient calls =
        new ConcurrencyStoreClient(submissions, reads::range, ids, headers);
    KeyDeletionWatch deletions = new KeyDeletionWatch(pools.tellers);
    LockWaiters waiters = new LockWaiters(calls, deletions);
    ElectionObservers observations = new ElectionObservers(calls, headers, pools.tellers);
    watches = new WatchHub(engine::view);
    listeners = List.of(watches, deletions, observations);
    this.reads = reads;
    metrics.describe(engine, quotaBytes(config), pools.background);
    metrics.describe(watches);
    all =
        List.of(
            new KvService(
                submissions,
                reads,
                answers,
                new ResponseSizeGuard(engine, answers, pools.reads),
                quota,
                access,
                headers,
                config.limits().maxTxnOps(),
                engine::whenCompacted),
            new WatchService(
                watches,
                access,
                headers,
                config.limits().maxRequestBytes(),
                config.watchProgressInterval(),
                metrics.watches(),
                unreadEvents,
                pools.timer),
            new LeaseService(
                submissions,
                ids,
                engine.leases(),
                leaseTimes,
                quota::requireLease,
                leaseCheckpoints,
                metrics.leases()::renewed,
                access,
                headers),
            new ClusterService(membership, proposals, access, headers, pools.background),
            new MaintenanceService(
                engine,
                submissions,
                proposals,
                membership,
                snapshots,
                access,
                headers,
                metrics.maintenance(),
                pools.background,
                quotaBytes(config)),
            new AuthService(submissions, proposals::readBarrier, logins, access, headers),
            new LockService(calls, waiters, access),
            new ElectionService(calls, waiters, observations, access));
  }

  private static long quotaBytes(StoreConfig config) {
    long asked = config.limits().quotaBytes();
    return asked == 0 ? DEFAULT_QUOTA_BYTES : asked;
  }

  private static Iterable<ByteString> keysOf(Leases leases, long id) {
    return leases.status(new LeaseId(id), true).map(Leases.LeaseStatus::keys).orElse(List.of());
  }
}
