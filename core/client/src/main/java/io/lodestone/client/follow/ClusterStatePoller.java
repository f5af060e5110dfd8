package io.lodestone.client.follow;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.client.AuthProbe;
import io.lodestone.client.CallFailures;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.UnavailableException;
import io.lodestone.revisions.files.BulkWork;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster for state that a watch does not report: the revision while nothing changes, the
 * compact revision, leases, users and roles. Puts the results into {@link PolledClusterState}. If
 * the user may not read one kind of this state, or the server does not support it, the poller logs
 * that once and stops polling this kind. After other failures, it polls again. Runs on a thread of
 * its own.
 */
final class ClusterStatePoller implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(ClusterStatePoller.class);

  private static final Set<ErrorCode> DENIALS =
      EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.USER_EMPTY);

  private static final int REFUSALS = 4;
  private static final long NO_EPOCH = -1;

  private enum Topic {
    HEAD,
    COMPACTION,
    LEASES,
    AUTH
  }

  private interface Poll {
    void poll() throws InterruptedException;
  }

  private final EtcdConnection connection;
  private final PolledClusterState polled;
  private final FollowOptions options;
  private final Clock clock;
  private final CompactionProbe compactions;
  private final AuthProbe auth;
  private final LeaseTracker leases;
  private final Set<Topic> forbidden = Collections.synchronizedSet(EnumSet.noneOf(Topic.class));

  /**
   * The number of refusals in a row. If the server's users have just changed, the first may be
   * wrong.
   */
  private final Map<Topic, Integer> refusals = new ConcurrentHashMap<>();

  /** Topics whose last poll failed and was logged. */
  private final Set<Topic> failing = Collections.synchronizedSet(EnumSet.noneOf(Topic.class));

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Object lock = new Object();

  /** The member whose watch the stream reads; others may lag behind it. */
  private volatile Endpoint member;

  /** The leases of the newest base that was delivered, not yet taken over by the polling thread. */
  @GuardedBy("lock")
  private Optional<Collection<LeaseId>> delivered = Optional.empty();

  /** The leases of {@link #trackLeases}, not yet taken over by the polling thread. */
  @GuardedBy("lock")
  private final Set<LeaseId> toTrack = new HashSet<>();

  @GuardedBy("lock")
  private long leaseEpoch = NO_EPOCH;

  @GuardedBy("lock")
  private Optional<AuthProbe.Reading> knownAuth = Optional.empty();

  @GuardedBy("lock")
  private long authEpoch = NO_EPOCH;

  private long nextAuthPoll = System.nanoTime();
  private volatile Optional<Runnable> authListener = Optional.empty();

  public ClusterStatePoller(
      EtcdConnection connection, PolledClusterState polled, FollowOptions options, Clock clock) {
    this.connection = connection;
    this.polled = polled;
    this.options = options;
    this.clock = clock;
    this.compactions = new CompactionProbe(connection);
    this.auth = new AuthProbe(connection);
    this.leases = new LeaseTracker(connection, options.leaseRefreshInterval());
    this.member = connection.endpoints().get(0);
  }

  /** Reports changes of users and roles to {@code listener}, instead of to the watcher. */
  public void reportAuthChangesTo(Runnable listener) {
    authListener = Optional.of(listener);
  }

  void watchMember(Endpoint endpoint) {
    member = endpoint;
  }

  /**
   * Called by the reader, which needs the changes of leases from now on. {@code known} are the
   * leases in the stream so far.
   */
  public void followLeases(long epoch, Collection<LeaseId> known) {
    synchronized (lock) {
      leaseEpoch = epoch;
      delivered = Optional.of(known);
      toTrack.clear();
    }
  }

  /** Called by the reader, which also needs the end of these leases. */
  void trackLeases(Collection<LeaseId> more) {
    synchronized (lock) {
      toTrack.addAll(more);
    }
  }

  /**
   * Changes of users count from now on. If the users cannot be read now, the next poll that reads
   * them reports a change, since it cannot rule one out.
   */
  void followAuth(long epoch) {
    Optional<AuthProbe.Reading> now = Optional.empty();
    try {
      now = forbidden.contains(Topic.AUTH) ? Optional.empty() : Optional.of(auth.read());
    } catch (LodestoneException e) {
      failed(Topic.AUTH, e);
    }
    synchronized (lock) {
      authEpoch = epoch;
      knownAuth = now;
    }
  }

  @Override
  public void run() {
    try {
      do {
        attempt(Topic.HEAD, this::head);
        attempt(Topic.COMPACTION, this::compaction);
        attempt(Topic.LEASES, this::leases);
        attempt(Topic.AUTH, this::auth);
      } while (!stopped.await(options.heartbeatInterval().toNanos(), TimeUnit.NANOSECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void stop() {
    stopped.countDown();
  }

  private void head() {
    if (polled.sinceMark().compareTo(options.heartbeatInterval()) >= 0) {
      Instant before = clock.instant();
      polled.head(new PolledClusterState.Head(connection.revision(), before));
    } else if (BulkWork.isPaced()) {
      // Bulk work slows down if this takes longer than usual.
      long unused = connection.revision();
    }
  }

  private void compaction() throws InterruptedException {
    long epoch = polled.epoch();
    compactions
        .newerThan(member, polled.compacted())
        .ifPresent(revision -> polled.compacted(epoch, revision, connection.revision()));
  }

  private void leases() throws InterruptedException {
    long epoch;
    synchronized (lock) {
      epoch = leaseEpoch;
      delivered.ifPresent(leases::restart);
      delivered = Optional.empty();
      leases.track(toTrack);
      toTrack.clear();
    }
    if (epoch == polled.epoch()) {
      polled.leases(epoch, leases.poll(member));
    }
  }

  private void auth() {
    if (System.nanoTime() - nextAuthPoll < 0) {
      return;
    }
    nextAuthPoll = System.nanoTime() + options.authInterval().toNanos();
    Optional<AuthProbe.Reading> before;
    long epoch;
    synchronized (lock) {
      before = knownAuth;
      epoch = authEpoch;
    }
    if (epoch == NO_EPOCH) {
      return;
    }
    AuthProbe.Reading now = auth.read();
    if (!before.map(now::hasChangedSince).orElse(true) || options.ownAuthChanges().getAsBoolean()) {
      return;
    }
    if (authListener.isEmpty()) {
      polled.authChanged(epoch);
      return;
    }
    synchronized (lock) {
      knownAuth = epoch == authEpoch ? Optional.of(now) : knownAuth;
    }
    authListener.get().run();
  }

  private void attempt(Topic topic, Poll look) throws InterruptedException {
    if (forbidden.contains(topic) || stopped.getCount() == 0) {
      return;
    }
    try {
      look.poll();
      refusals.remove(topic);
      failing.remove(topic);
    } catch (LodestoneException e) {
      failed(topic, e);
    }
  }

  private void failed(Topic topic, LodestoneException failure) {
    if (stopped.getCount() == 0) {
      return;
    }
    if (isForGood(topic, failure)) {
      forbidden.add(topic);
      logFailure(topic, failure, "cannot poll this; continuing without it");
    } else if (!UnavailableException.isAbsence(failure) && failing.add(topic)) {
      // The watch thread notices an unreachable cluster too, and logs it.
      logFailure(topic, failure, "cannot poll this now; trying again");
    }
  }

  private static void logFailure(Topic topic, LodestoneException failure, String message) {
    log.atWarn()
        .addKeyValue("topic", topic)
        .addKeyValue("reason", FailureText.reason(failure))
        .addKeyValue("hint", failure.hint())
        .log(message);
  }

  /** Whether no later poll can succeed: the server does not know the call, or denies it. */
  private boolean isForGood(Topic topic, LodestoneException failure) {
    if (CallFailures.isUnimplemented(failure)) {
      return true;
    }
    if (!(failure instanceof StoreException refused) || !DENIALS.contains(refused.code())) {
      return false;
    }
    connection.dropLogin();
    return !connection.hasCredentials() || refusals.merge(topic, 1, Integer::sum) >= REFUSALS;
  }
}
