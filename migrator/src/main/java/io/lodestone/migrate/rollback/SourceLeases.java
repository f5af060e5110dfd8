package io.lodestone.migrate.rollback;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MoveLeaderRequest;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseBatch;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.leases.LeaseBridge;
import io.lodestone.migrate.run.MigrationContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs leases that have run out behind the source's fence. etcd would revoke them, with their
 * keys, within seconds of the fence being lifted. Confined to the migration's thread.
 */
final class SourceLeases {
  static final String EXPIRED =
      "leases have run out behind the source's fence; restart the source's leader, which renews them";
  private static final Logger LOG = LoggerFactory.getLogger(SourceLeases.class);

  /** On a busy machine, another short lease can run out just after an election. */
  private static final int ELECTIONS = 3;

  private final MigrationContext migration;
  private final EtcdConnection source;
  private final LeaseBridge bridge;
  private final LeaseCalls leases;
  private final RetryingCalls calls = new RetryingCalls(Rollback.TIMEOUT);

  SourceLeases(MigrationContext migration, LeaseBridge bridge) {
    this.migration = migration;
    this.source = migration.source();
    this.bridge = bridge;
    this.leases = new LeaseCalls(source);
  }

  /**
   * Holds every lease. Revives those that have run out by an election, if the source has several
   * members.
   */
  void revive() throws InterruptedException {
    migration.tracker().waitFor("the source's leases to be renewed");
    bridge.hold(LeaseBridge.Hold.ALL);
    await(bridge::isSettled);
    for (int i = 0; i < ELECTIONS && !bridge.expired().isEmpty() && tryMoveLeader(); i++) {
      Set<LeaseId> pending = new HashSet<>(bridge.expired());
      await(
          () -> {
            pending.retainAll(bridge.expired());
            return pending.isEmpty() && bridge.isSettled();
          });
    }
  }

  private void await(BooleanSupplier condition) throws InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (!condition.getAsBoolean() && waited.elapsed().compareTo(Rollback.TIMEOUT) < 0) {
      migration.tracker().pause();
    }
  }

  private boolean tryMoveLeader() {
    try {
      Map<Long, Endpoint> members = new HashMap<>();
      source
          .endpoints()
          .forEach(member -> members.put(source.status(member).getHeader().getMemberId(), member));
      Endpoint leader = members.remove(source.leaderKnownTo(source.endpoints().get(0)));
      if (leader == null || members.isEmpty()) {
        return false;
      }
      LOG.atInfo().log("moving the source's leader, which renews the leases that have run out");
      source.ask(
          leader,
          MaintenanceGrpc.getMoveLeaderMethod(),
          MoveLeaderRequest.newBuilder().setTargetID(members.keySet().iterator().next()).build());
      return true;
    } catch (LodestoneException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("cannot move the source's leader");
      return false;
    }
  }

  /** The leases that have run out. Asks again, since a restart may just have renewed them. */
  Map<LeaseId, LeaseTimeToLiveResponse> expired() throws InterruptedException {
    return Maps.filterValues(
        LeaseBatch.map(bridge.doubtful(), leases::describe), lease -> lease.getTTL() < 0);
  }

  /**
   * Renews those of {@code live} that are not known to be alive, and returns whether the source has
   * all. etcd revokes a lease some time after its expiry, so equal keys do not prove that. The
   * source must take writes.
   */
  boolean confirmAlive(Set<LeaseId> live) throws InterruptedException {
    Set<LeaseId> doubtful = bridge.doubtful();
    return !LeaseBatch.map(
                Sets.filter(live, lease -> doubtful.contains(lease) || !bridge.knows(lease)),
                lease -> leases.renew(lease, calls))
            .containsValue(false)
        && source.leases().containsAll(live);
  }

  /** The source must take writes. */
  void revoke(Set<LeaseId> expired) throws InterruptedException {
    LeaseBatch.forEach(expired, lease -> leases.revoke(lease, calls));
  }

  /**
   * Gives the source, which must take writes, every lease of the fenced destination.
   *
   * @return the leases whose keys the source may have lost, also in an earlier attempt
   */
  Set<LeaseId> restore(MergeFiles files) throws IOException, InterruptedException {
    Set<LeaseId> expired = expired().keySet();
    Set<LeaseId> missing =
        Set.copyOf(
            Sets.difference(
                migration.destination().leases(), Sets.difference(source.leases(), expired)));
    Set<LeaseId> lost = files.addLostLeases(missing);
    revoke(expired);
    LeaseCalls atDestination = new LeaseCalls(migration.destination());
    LeaseBatch.forEach(
        missing,
        lease -> {
          OptionalLong ttl = calls.insist(() -> atDestination.grantedTtl(lease));
          if (ttl.isPresent()) {
            leases.grant(lease, ttl.getAsLong(), calls);
          }
        });
    return lost;
  }
}
