package io.lodestone.migrate.leases;

import com.google.common.collect.ImmutableSet;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Quantities;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.cluster.LeaseChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps a lease alive on the cluster in use for as long as a client may trust it on the fenced one.
 *
 * <p>A fenced cluster still accepts renewals, so a client that stays there goes on trusting its
 * lock. Such a lease is <em>held</em> on the cluster in use: it has years left, and needs no living
 * process. The guard's work is to release each hold once the client has left. Only a lease that
 * cannot be held depends on the guard's renewals.
 *
 * <p>It is one loop. Each {@link #tick} turns the time and the answers so far into requests, and no
 * step waits. Thread-safe: ticks, answers and calls take this object's lock.
 */
public final class LeaseGuard implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(100);
  private static final long SURVEY_MILLIS = 1_000;

  /** The clients' first requests should not compete with the guard's. */
  private static final long HEAD_START_MILLIS = 100;

  /** Before the switch, so many leases may be too new to have been polled. */
  private static final int NEW_LEASES = 24;

  private final Scheduler scheduler;
  private final long origin;
  private Optional<Scheduler.Repetition> ticks = Optional.empty();
  private boolean closed;

  private ClusterLink fencedLink;
  private ClusterLink activeLink;
  private FencedLeases fenced;
  private ActiveLeases active;
  private boolean activeIsListed;
  private boolean watching;
  private boolean keepsAll;
  private Protection protection = Protection.TRUSTED;
  private long switchedAt = FencedLeases.Mode.NOT_YET;
  private Optional<ClientCensus> census = Optional.empty();

  /** The leases that a rollback holds on the fenced cluster, before the clients return. */
  private Optional<ActiveLeases> returning = Optional.empty();

  private boolean replaying;

  /** Which leases are protected on the cluster in use. The others are released. */
  public enum Protection {
    /** All, since clients are on their way. */
    ALL,
    /** Those that a client may trust on the fenced cluster. */
    TRUSTED,
    NONE
  }

  /** Makes no request yet. Closes both channels. */
  public LeaseGuard(LeaseChannel source, LeaseChannel destination, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.origin = scheduler.nanoTime();
    this.fencedLink = new ClusterLink("source", source, this::now, this::receive);
    this.activeLink = new ClusterLink("destination", destination, this::now, this::receive);
    this.fenced = new FencedLeases(fencedLink, activeLink);
    this.active = new ActiveLeases(activeLink);
  }

  private long now() {
    return 1 + (scheduler.nanoTime() - origin) / 1_000_000;
  }

  private synchronized void receive(Runnable answer) {
    if (!closed) {
      answer.run();
    }
  }

  /** Starts the loop, unless it runs. It is idle until it gets work. */
  public synchronized void start() {
    if (ticks.isEmpty()) {
      ticks = Optional.of(scheduler.repeat("migrate-leases", TICK, this::tick));
    }
  }

  /** Sends the requests that are due. A caller that waits for the guard may save time by this. */
  public synchronized void tick() {
    boolean justSwitched = census.isPresent() && now() < switchedAt + HEAD_START_MILLIS;
    if (closed || !watching || justSwitched) {
      return;
    }
    fenced.tick(new FencedLeases.Mode(switchedAt, keepsAll || returning.isPresent(), !replaying));
    returning.ifPresent(ActiveLeases::tick);
    census.ifPresent(this::protect);
  }

  private void protect(ClientCensus clients) {
    fencedLink.channel().measureTraffic();
    clients.tick();
    activeLink.survey(SURVEY_MILLIS, true);
    // Leases that are granted later on the cluster in use are neither held nor known elsewhere.
    if (!activeIsListed && activeLink.listedAt() >= switchedAt) {
      activeIsListed = true;
      active.track(activeLink.leases());
    }
    active.forEach(
        (id, lease) -> lease.setGoal(isProtected(id, lease, clients), clients.wasRenewed(id)));
    active.tick();
  }

  private boolean isProtected(LeaseId id, ActiveLease lease, ClientCensus clients) {
    return switch (protection) {
      case ALL -> fenced.find(id).isPresent() || fenced.listedAt() < switchedAt;
      case TRUSTED ->
          clients.mayBeTrusted(id, lease.ttlMillis() > 0 ? lease.ttlMillis() : Long.MAX_VALUE);
      case NONE -> false;
    };
  }

  /** Begins to poll the source's leases. The fence need not be up yet. */
  public synchronized void watch() {
    watching = true;
  }

  /** Sets whether the fenced cluster keeps all its leases, or only those that the other one has. */
  public synchronized void keepAll(boolean all) {
    keepsAll = all;
  }

  /** Begins to protect leases on the destination, since the clients are being sent there. */
  public synchronized void switchClients() {
    watching = true;
    switchedAt = now();
    census = Optional.of(new ClientCensus(fencedLink, activeLink, fenced, switchedAt));
  }

  public synchronized void protect(Protection wanted) {
    protection = wanted;
  }

  /** Prepares for a rollback: from now on the source keeps all its leases. */
  public synchronized void beginReturn() {
    returning = Optional.of(new ActiveLeases(fencedLink, fenced::find));
  }

  /** Sets whether to leave the source's time to a replay, and only renew its leases. */
  public synchronized void yieldToReplay(boolean yields) {
    replaying = yields;
  }

  /**
   * Begins to hold these leases on the source, for the clients that will stay at the destination.
   */
  public synchronized void holdForReturn(Set<LeaseId> leases) {
    returning.orElseThrow().trackAgain(leases);
  }

  /** Whether every lease of {@link #holdForReturn} is held, or has ended. */
  public synchronized boolean isHeldForReturn() {
    return returning.orElseThrow().count(lease -> !lease.isHeld() && !lease.isOver()) == 0;
  }

  /** Whether it is known that the source's leases cannot be held at the moment. */
  public synchronized boolean cannotHoldForReturn() {
    return returning.orElseThrow().obstacle().isPresent();
  }

  /**
   * Ends {@link #beginReturn} after a rollback that has failed. Holds do no harm behind a fence.
   */
  public synchronized void cancelReturn() {
    returning = Optional.empty();
    replaying = false;
  }

  /** Exchanges the clusters' roles, since the clients are being sent back to the source. */
  public synchronized void turnAround() {
    ClusterLink source = fencedLink;
    fencedLink = activeLink;
    activeLink = source;
    active = returning.orElseGet(() -> new ActiveLeases(source));
    active.forEach((id, lease) -> fenced.find(id).ifPresent(seen -> lease.inherit(seen, now())));
    fenced = new FencedLeases(fencedLink, activeLink);
    activeIsListed = false;
    keepsAll = false;
    protection = Protection.TRUSTED;
    cancelReturn();
    switchClients();
  }

  /**
   * Whether each lease of the fenced cluster was polled. Before the switch, new ones need not be.
   */
  public synchronized boolean knowsFencedLeases() {
    int unknown = fencedLeases(lease -> !lease.isPolled()).size();
    return census.isEmpty()
        ? fenced.listedAt() >= 0 && unknown <= NEW_LEASES
        : fenced.listedAt() >= switchedAt && unknown == 0;
  }

  /** Whether each lease of the cluster in use was polled, so that nothing else need renew it. */
  public synchronized boolean knowsActiveLeases() {
    return activeIsListed && active.count(lease -> !lease.isKnown()) == 0;
  }

  /** Whether each lease of the fenced cluster is alive or, behind the fence, has run out. */
  public synchronized boolean isSettled() {
    long now = now();
    return knowsFencedLeases()
        && fencedLeases(
                lease ->
                    lease.isPolled()
                        && !lease.isAliveAt(now)
                        && !(lease.isExpired() && census.isPresent()))
            .isEmpty();
  }

  /** The leases that the fenced cluster will revoke as soon as it takes writes. */
  public synchronized Set<LeaseId> expired() {
    return fencedLeases(WatchedLease::isExpired);
  }

  public synchronized boolean hasExpiredLeaseWithKeys() {
    return !fencedLeases(lease -> lease.isExpired() && !lease.keys().isEmpty()).isEmpty();
  }

  /**
   * Those of {@code leases} that are not known to live on the fenced cluster for another moment.
   */
  public synchronized Set<LeaseId> doubtful(Set<LeaseId> leases) {
    long soon = now() + 500;
    return leases.stream()
        .filter(id -> fenced.find(id).filter(lease -> lease.isAliveAt(soon)).isEmpty())
        .collect(ImmutableSet.toImmutableSet());
  }

  private Set<LeaseId> fencedLeases(Predicate<WatchedLease> which) {
    return fenced.watches().stream()
        .filter(watch -> which.test(watch.lease))
        .map(watch -> watch.id)
        .collect(ImmutableSet.toImmutableSet());
  }

  /** Who still uses the fenced cluster. Call it after {@link #switchClients}. */
  public synchronized RemainingClients clients() {
    long longestTtl = activeIsListed ? active.longestTtl() : Long.MAX_VALUE;
    return census.orElseThrow().count(longestTtl, scheduler.now());
  }

  /** The same, or empty before {@link #switchClients}. */
  public synchronized Optional<RemainingClients> clientsIfSwitched() {
    return census.map(unused -> clients());
  }

  /** Who watches keys at the fenced cluster, and so hears of no more changes. */
  public synchronized Optional<RemainingClients.Connections> watchers() {
    return fencedLink.channel().watchers();
  }

  /** Why {@link #watchers} may lack some. */
  public synchronized Optional<String> metricsError() {
    return fencedLink.channel().metricsError();
  }

  /** How many leases the cluster in use had a moment ago. */
  public synchronized int activeLeases() {
    return activeLink.leases().size();
  }

  /** How many leases are still to be released; at least one until they were listed. */
  public synchronized long unreleased() {
    return activeIsListed ? active.count(lease -> !lease.isReleased()) : 1;
  }

  /** Why {@link #unreleased} may not reach 0. */
  public synchronized Optional<String> releaseObstacle() {
    return activeLink.error().or(active::obstacle);
  }

  /** What the operator should know about the leases of the cluster in use. */
  public synchronized List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (active.obstacle().isPresent() && active.count(ActiveLease::dependsOnGuard) > 0) {
      warnings.add(
          "the leases of clients at the "
              + fencedLink.side()
              + " depend on this process, and a lock can get two holders if it ends; the "
              + activeLink.side()
              + " cannot hold them, since "
              + active.obstacle().get());
    }
    long stuck = active.count(ActiveLease::isStuck);
    if (stuck > 0) {
      warnings.add(
          Quantities.count(stuck, "lease")
              + " cannot be released, and would never expire; restart the "
              + activeLink.side()
              + "'s members with lease checkpointing, or open their peer ports to this machine");
    }
    return warnings;
  }

  @Override
  public void close() {
    Optional<Scheduler.Repetition> running;
    List<ClusterLink> links;
    synchronized (this) {
      closed = true;
      running = ticks;
      links = List.of(fencedLink, activeLink);
    }
    running.ifPresent(Scheduler.Repetition::close);
    links.forEach(link -> link.channel().close());
  }
}
