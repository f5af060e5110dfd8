package io.lodestone.migrate.leases;

import com.google.common.collect.Lists;
import io.lodestone.api.LeaseId;
import io.lodestone.migrate.cluster.LeaseTtl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Polls the leases of the fenced cluster, to learn which of them clients still renew there, and
 * keeps them from running out. It renews a lease only shortly before that, so that the clients'
 * renewals stay visible. No renewal waits for a poll, except for very short leases. Guarded by the
 * {@link LeaseGuard}.
 */
final class FencedLeases {
  private static final long SHORT_TTL_SECONDS = WatchedLease.SHORT_TTL_SECONDS;
  private static final long SECOND = 1_000;
  private static final long FAST_POLL_MILLIS = 300;
  private static final long SLOWEST_POLL_MILLIS = 20_000;
  private static final int BATCH = 16;

  /** Spreads the periodic polls of many leases, to about 100 a second. */
  private static final long MILLIS_PER_POLL = 10;

  private final ClusterLink link;
  private final ClusterLink active;
  private final Map<LeaseId, Watch> watches = new LinkedHashMap<>();
  private final RequestWindow polls;
  private final RequestWindow batches;

  /** For leases that may have run out, whose renewal would block all others on its stream. */
  private final RequestWindow singles;

  private long listedAt = -1;
  private Mode mode = Mode.BEFORE_SWITCH;

  /**
   * What the guard wants of the fenced cluster.
   *
   * @param switchedAt when the clients were sent away
   * @param keepsAll whether to keep all leases alive, since an expiry would use up a revision that
   *     a proof or a rollback needs; otherwise only those that the cluster in use has
   * @param polls false to leave the cluster's time to a replay
   */
  record Mode(long switchedAt, boolean keepsAll, boolean polls) {
    static final long NOT_YET = Long.MAX_VALUE;
    static final Mode BEFORE_SWITCH = new Mode(NOT_YET, false, true);
  }

  /** A lease, with its place in the schedule. */
  static final class Watch {
    final LeaseId id;
    final WatchedLease lease;
    private long visitAt;
    private boolean polling;
    private boolean renewsAlone;

    Watch(LeaseId id) {
      this.id = id;
      this.lease = new WatchedLease(id.value());
    }
  }

  FencedLeases(ClusterLink link, ClusterLink active) {
    this.link = link;
    this.active = active;
    this.polls = new RequestWindow(12, 32, link::now);
    this.batches = new RequestWindow(24, 48, link::now);
    this.singles = new RequestWindow(24, 24, link::now);
  }

  /** Sends the requests that are due. */
  void tick(Mode wanted) {
    mode = wanted;
    long now = link.now();
    boolean listedBehindFence = link.listedAt() > mode.switchedAt();
    // Behind the fence, new leases are rare.
    boolean lists =
        !listedBehindFence || (mode.polls() && now - link.listedAt() >= watches.size() / 2);
    link.survey(listedBehindFence ? SECOND : 0, lists);
    if (link.listedAt() > listedAt) {
      listedAt = link.listedAt();
      link.leases().forEach(id -> watches.computeIfAbsent(id, Watch::new));
    }
    if (!link.isStopped()) {
      sendDue(now);
    }
  }

  private void sendDue(long now) {
    List<Watch> toPoll = new ArrayList<>();
    List<Watch> toRenew = new ArrayList<>();
    for (Watch watch : watches.values()) {
      if (!watch.polling && now >= watch.visitAt && visit(watch, now)) {
        toPoll.add(watch);
      }
      if (watch.renewsAlone || isDueForBatch(watch, now)) {
        toRenew.add(watch);
      }
    }
    toRenew.sort(Comparator.comparingLong(watch -> watch.lease.earliestExpiry()));
    List<RequestWindow.Request> alone = new ArrayList<>();
    List<Watch> together = new ArrayList<>();
    for (Watch watch : toRenew) {
      if (watch.renewsAlone) {
        alone.add(done -> tryRenew(List.of(watch), one -> one.renewsAlone, done));
      } else {
        together.add(watch);
      }
    }
    singles.offer(alone);
    batches.offer(
        Lists.transform(
            Lists.partition(together, BATCH),
            batch -> done -> tryRenew(batch, one -> isDueForBatch(one, link.now()), done)));
    toPoll.sort(Comparator.comparingLong(FencedLeases::pollDeadline));
    polls.offer(Lists.transform(toPoll, watch -> done -> tryPoll(watch, done)));
  }

  /** Short leases come first, yet a long one does not wait for ever. */
  private static long pollDeadline(Watch watch) {
    return watch.visitAt + Math.min(SLOWEST_POLL_MILLIS, watch.lease.ttlSeconds() * SECOND / 4);
  }

  /** Returns whether the lease needs a poll now. Otherwise schedules its next visit. */
  private boolean visit(Watch watch, long now) {
    WatchedLease lease = watch.lease;
    if (!mode.polls() && lease.fitsInBatch(now)) {
      watch.visitAt = now + SECOND;
      return false;
    }
    if (isKept(watch) && lease.canPostponePoll(now, pollInterval(lease))) {
      watch.visitAt = now + nextVisit(watch);
      return false;
    }
    if ((!mode.polls() || isAbandoned(watch)) && isKept(watch) && lease.isAliveAt(now)) {
      watch.renewsAlone = true; // There is no client to look for, and no time to spare.
      watch.visitAt = now + nextVisit(watch);
      return false;
    }
    return true;
  }

  private boolean isDueForBatch(Watch watch, long now) {
    return watch.lease.isDueForBatch(now, mode.polls()) && isKept(watch);
  }

  private boolean tryPoll(Watch watch, Runnable answered) {
    long sent = link.now();
    watch.polling = true;
    link.channel()
        .poll(
            watch.id,
            !watch.lease.isPolledAfter(mode.switchedAt()),
            link.inLoop(
                answer -> {
                  watch.polling = false;
                  polled(watch, answer, sent);
                  answered.run();
                }));
    return true;
  }

  private void polled(Watch watch, Optional<LeaseTtl> answer, long sent) {
    long now = link.now();
    WatchedLease lease = watch.lease;
    if (answer.isEmpty()) {
      watch.visitAt = now + Math.min(SECOND, pollInterval(lease));
    } else if (!answer.get().exists()) {
      watches.remove(watch.id);
    } else {
      lease.observe(answer.get(), sent, now);
      watch.renewsAlone = isKept(watch) && sent >= lease.renewalDue() && !lease.fitsInBatch(now);
      watch.visitAt = now + nextVisit(watch);
      if (watch.renewsAlone) {
        singles.offerFirst(done -> tryRenew(List.of(watch), one -> one.renewsAlone, done));
      }
    }
  }

  private boolean tryRenew(List<Watch> candidates, Predicate<Watch> due, Runnable answered) {
    List<Watch> sent = new ArrayList<>();
    for (Watch watch : candidates) {
      if (due.test(watch) && watch.lease.tryBeginRenewal(link.now())) {
        sent.add(watch);
      }
      watch.renewsAlone = false;
    }
    if (sent.isEmpty()) {
      return false;
    }
    link.channel()
        .renew(
            sent.stream().map(watch -> watch.id).toList(),
            link.inLoop(
                renewed -> {
                  sent.forEach(one -> one.lease.endRenewal(link.now(), renewed.contains(one.id)));
                  answered.run();
                }));
    return true;
  }

  private boolean isAbandoned(Watch watch) {
    return watch.lease.isPolled()
        && watch.lease.ttlSeconds() < SHORT_TTL_SECONDS
        && !watch.lease.isTrusted()
        && !active.mayHave(watch.id);
  }

  private boolean isKept(Watch watch) {
    boolean switched = mode.switchedAt() != Mode.NOT_YET;
    return !watch.lease.isExpired() && (mode.keepsAll() || (switched && active.mayHave(watch.id)));
  }

  private long nextVisit(Watch watch) {
    WatchedLease lease = watch.lease;
    if (lease.isExpired()) {
      return pollInterval(lease);
    }
    if (isAbandoned(watch)) {
      return FAST_POLL_MILLIS * (mode.polls() ? lease.ttlSeconds() : 1);
    }
    // A lease that is not kept yet may be so at any moment.
    long now = link.now();
    long untilDue = isKept(watch) ? lease.renewalDue() - now : (lease.earliestExpiry() - now) / 2;
    return Math.min(pollInterval(lease), Math.max(FAST_POLL_MILLIS, untilDue));
  }

  private long pollInterval(WatchedLease lease) {
    if (lease.ttlSeconds() < SHORT_TTL_SECONDS) {
      return lease.isExpired() ? SECOND : FAST_POLL_MILLIS;
    }
    if (!lease.isTrusted() && !lease.isExpired()) {
      return SLOWEST_POLL_MILLIS;
    }
    long spread = Math.min(SLOWEST_POLL_MILLIS, Math.max(SECOND, watches.size() * MILLIS_PER_POLL));
    // For most leases, the poll before our own renewal is enough.
    long usual =
        lease.isExpired() || lease.renewedAfter() > mode.switchedAt()
            ? Math.min(spread, lease.ttlSeconds() * SECOND / 3)
            : spread;
    return lease.isExpired()
        ? usual
        : Math.min(usual, Math.max(FAST_POLL_MILLIS, lease.untilTrustEnds()));
  }

  Collection<Watch> watches() {
    return Collections.unmodifiableCollection(watches.values());
  }

  Optional<WatchedLease> find(LeaseId id) {
    return Optional.ofNullable(watches.get(id)).map(watch -> watch.lease);
  }

  /** When the leases were asked for that are watched now; negative if never. */
  long listedAt() {
    return listedAt;
  }
}
