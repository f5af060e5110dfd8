package io.lodestone.migrate.lockstep;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.raftpb.Entry;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.FencedLog;
import io.lodestone.migrate.cluster.LeaseBatch;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.cluster.LogRequests;
import io.lodestone.migrate.leases.LeaseKeepAlive;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Replays revisions on a source that stays fenced, as entries of its {@link FencedLog}. So no
 * client can write to a state that is only partly replayed, and no lease is revoked meanwhile.
 * Accepted revisions wait in memory until they are committed. Confined to one thread.
 */
public final class FencedReplaySink implements RollbackSink {
  /** For a lease that has ended at the destination, and that only old revisions need. */
  private static final long FALLBACK_TTL_SECONDS = 60;

  private final EtcdConnection source;
  private final FencedLog log;
  private final GrantedTtls ttls;
  private final RetryingCalls calls;
  private final LeaseKeepAlive keeper;
  private final RangeDeleteMerger deleteRuns = new RangeDeleteMerger(this::countLive);
  private final NavigableMap<Long, List<RevisionRecord>> accepted = new TreeMap<>();
  private final Set<LeaseId> known = new HashSet<>();

  /** The entries and the grants of the next proposal. */
  private final List<Entry> entries = new ArrayList<>();

  private final Map<LeaseId, Long> grants = new HashMap<>();
  private RevisionChanges open = new RevisionChanges();
  private long revision;
  private long compacted;

  /** The newest revision that was proposed, whatever has become of it. */
  private long proposed;

  /**
   * Makes no request. Closes {@code log}.
   *
   * @param revision the one that the source has
   */
  public FencedReplaySink(
      EtcdConnection source, FencedLog log, GrantedTtls ttls, Duration timeout, long revision) {
    this.source = source;
    this.log = log;
    this.ttls = ttls;
    this.calls = new RetryingCalls(timeout);
    this.keeper = new LeaseKeepAlive(source);
    this.revision = revision;
    keeper.start();
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public void accept(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      open.add(row);
    } else if (item instanceof StreamItem.Complete mark && !open.isEmpty()) {
      accepted.put(mark.revision(), open.records());
      open = new RevisionChanges();
    } else if (item instanceof StreamItem.BaseStart) {
      throw new LodestoneException(
              "the destination has compacted changes that were not recorded",
              "roll back with a merge")
          .remediedBy(MigrationRemedy.MERGE);
    }
  }

  @Override
  public long commit() throws InterruptedException {
    grant(
        accepted.values().stream()
            .flatMap(List::stream)
            .map(row -> new LeaseId(row.lease()))
            .collect(Collectors.toSet()));
    long last = revision;
    for (Map.Entry<Long, List<RevisionRecord>> next : new TreeMap<>(accepted).entrySet()) {
      List<RevisionRecord> rows = next.getValue();
      if (mayCountKeys(rows)) {
        flush(last);
      }
      last = next.getKey();
      entries.add(LogRequests.transaction(RevisionTxn.of(last, rows, deleteRuns.operations(rows))));
    }
    flush(last);
    return revision;
  }

  /** Many deletions become one range if the source's keys allow it, so it must be up to date. */
  private static boolean mayCountKeys(List<RevisionRecord> rows) {
    return rows.get(rows.size() - 1).revision().sub() + 1 >= RangeDeleteMerger.SHORTEST;
  }

  private long countLive(ByteString from, ByteString to) throws InterruptedException {
    RangeRequest count =
        RangeRequest.newBuilder().setKey(from).setRangeEnd(to).setCountOnly(true).build();
    return calls.insist(() -> source.range(count)).getCount();
  }

  private void grant(Set<LeaseId> leases) throws InterruptedException {
    List<LeaseId> missing =
        leases.stream().filter(lease -> lease.value() != 0 && !known.contains(lease)).toList();
    LeaseBatch.map(missing, lease -> ttls.seconds(lease).orElse(FALLBACK_TTL_SECONDS))
        .forEach(
            (lease, seconds) -> {
              entries.add(LogRequests.grant(lease, seconds));
              grants.put(lease, seconds);
            });
  }

  /** Proposes the entries, which lead to revision {@code last}. */
  private void flush(long last) throws InterruptedException {
    if (entries.isEmpty()) {
      return;
    }
    List<Entry> batch = List.copyOf(entries);
    Map<LeaseId, Long> granted = Map.copyOf(grants);
    entries.clear();
    grants.clear();
    proposed = Math.max(proposed, last);
    long reached = log.append(batch);
    advanceTo(reached);
    if (reached != last) {
      throw new LodestoneException(
          "the source is at revision " + reached + " after a replay up to " + last,
          "check its members and its quota, then roll back again");
    }
    known.addAll(granted.keySet());
    granted.forEach(keeper::keepGranted);
  }

  private void advanceTo(long reached) {
    if (reached > revision && reached <= proposed) {
      revision = reached;
      accepted.headMap(reached, true).clear();
    }
  }

  @Override
  public void compact(long target) throws InterruptedException {
    if (target > compacted) {
      entries.add(LogRequests.compact(target));
      flush(revision);
      compacted = target;
    }
  }

  /** Also finds out what has become of a proposal that has failed. */
  @Override
  public void reloadLeases() throws InterruptedException {
    stopRenewingLeases();
    entries.clear();
    grants.clear();
    advanceTo(calls.insist(source::revision));
    known.clear();
    known.addAll(calls.insist(source::leases));
  }

  @Override
  public void grantLeases(Set<LeaseId> live) throws InterruptedException {
    grant(live);
    flush(revision);
  }

  @Override
  public void revokeLeases(Set<LeaseId> expired) throws InterruptedException {
    expired.forEach(lease -> entries.add(LogRequests.revoke(lease)));
    flush(revision);
    known.removeAll(expired);
  }

  @Override
  public void revokeOtherLeases(Set<LeaseId> live) throws InterruptedException {
    stopRenewingLeases();
    LeaseCalls leases = new LeaseCalls(source);
    LeaseBatch.forEach(
        Sets.difference(known, live),
        lease -> {
          if (calls.insist(() -> leases.describe(lease)).getKeysCount() == 0) {
            leases.revoke(lease, calls);
          }
        });
  }

  @Override
  public void stopRenewingLeases() {
    known.forEach(keeper::drop);
  }

  @Override
  public void close() {
    keeper.close();
    log.close();
  }
}
