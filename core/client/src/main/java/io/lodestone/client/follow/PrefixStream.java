package io.lodestone.client.follow;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.KeyspaceWatch;
import io.lodestone.client.Kine;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.spool.Spool;
import io.lodestone.client.spool.SpooledItem;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the revisions of a {@link PrefixSource}: first a base if one is needed, then the events
 * of a watch, grouped into revisions. {@code Complete} items say up to which revision everything
 * was delivered.
 *
 * <p>Events arrive in order, so each event shows that all earlier ones have been sent. If there are
 * no events, the stream asks the member at each heartbeat up to which revision it has sent
 * everything. Old releases of etcd may answer too early, while events up to that revision are still
 * to come (see {@link KeyspaceWatch#requestProgress}). So the stream waits for the next answer, and
 * believes the first one only if no event has arrived in between.
 *
 * <p>Even then, an event up to that revision may still arrive. It shows that the stream has
 * reported the revision as complete too early, so the stream starts again with a new base.
 *
 * <p>The reader's thread takes the bases. Between them, a thread of the stream's own watches and
 * fills the spool. They take turns, so only one uses the other fields. Any thread may {@link
 * #close}.
 */
final class PrefixStream implements RevisionStream {
  private static final Logger LOG = LoggerFactory.getLogger(PrefixStream.class);

  private static final Duration SLICE = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final EtcdConnection connection;
  private final ByteString prefix;
  private final KeyRange keys;
  private final FollowOptions options;
  private final Clock clock;
  private final CompactionProbe compactions;
  private final WatchRetryPolicy retries;
  private final WatchFragmentationChoice deliveries = new WatchFragmentationChoice();
  private final Consumer<Complete> listener;
  private final CountDownLatch closing = new CountDownLatch(1);

  /** Items of a base that can be delivered. */
  private final Deque<StreamItem> ready = new ArrayDeque<>();

  /** Complete revisions and marks; the one that is in progress is not published yet. */
  private final Spool spool;

  private final ScratchDirectory directory;

  /** The revision in progress, and how many rows of it have come; 0 for none. */
  private long begun;

  private long begunRows;
  private Optional<Reason> baseDue;
  private volatile Optional<PrefixSnapshotReader> base = Optional.empty();
  private Instant baseAt = Instant.MIN;
  private volatile Optional<KeyspaceWatch> watch = Optional.empty();
  private volatile Optional<Thread> watcher = Optional.empty();
  private int member;
  private long complete;

  /**
   * The time at which {@link #complete} was known. If it is MIN, the next base may be at any
   * revision.
   */
  private Instant lastMark;

  /** Whether the watch still has to prove that nothing after {@link #complete} was compacted. */
  private boolean unproved;

  /** The time of the first request for the member's position that has no response yet. */
  private Optional<Instant> asked = Optional.empty();

  /** A response that counts once another one has arrived. */
  private Optional<Complete> promised = Optional.empty();

  private long askedNanos;
  private long heardNanos;
  private long pauseUntilNanos = System.nanoTime();

  /**
   * @param baseDue why the stream begins with a base; empty to continue after {@code position}
   * @param position for a base, its preferred revision, with the time at which that was the newest
   *     one; without a time, any revision
   * @param listener called with each position up to which everything was delivered
   */
  public PrefixStream(
      EtcdConnection connection,
      ByteString prefix,
      FollowOptions options,
      Clock clock,
      Optional<Reason> baseDue,
      Complete position,
      Consumer<Complete> listener)
      throws IOException {
    this.connection = connection;
    this.prefix = prefix;
    this.keys = KeyRange.prefix(prefix);
    this.options = options;
    this.clock = clock;
    this.compactions = new CompactionProbe(connection, prefix);
    this.retries = new WatchRetryPolicy(connection);
    this.baseDue = baseDue;
    this.complete = position.revision();
    this.lastMark = position.at();
    this.listener = listener;
    this.directory = ScratchDirectory.create(options.spoolDirectory(), "prefix");
    this.spool = new Spool(directory, options.memoryBytes(), options.diskBytes());
  }

  @Override
  public Optional<StreamItem> poll(Duration maxWait) throws IOException, InterruptedException {
    try {
      return take(maxWait);
    } catch (IOException | RuntimeException e) {
      if (isClosed()) {
        return Optional.of(new End()); // its file was closed under the reader, as it asked for
      }
      throw e;
    }
  }

  private Optional<StreamItem> take(Duration maxWait) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + maxWait.toNanos();
    do {
      if (isClosed()) {
        return Optional.of(new End());
      }
      // Asked first, since the watcher may add to the spool just before it ends.
      boolean watching = watcher.filter(Thread::isAlive).isPresent();
      Optional<StreamItem> item = nextReady(watching ? untilNext(deadline) : Duration.ZERO);
      if (item.isEmpty() && !watching) {
        takeTurn(untilNext(deadline));
        item = nextReady(Duration.ZERO);
      }
      if (item.isPresent()) {
        handedOut(item.get());
        return item;
      }
    } while (deadline - System.nanoTime() > 0);
    return isClosed() ? Optional.of(new End()) : Optional.empty();
  }

  private void takeTurn(Duration wait) throws IOException, InterruptedException {
    if (base.isPresent() || baseDue.isPresent()) {
      advance(wait);
    }
    if (base.isEmpty() && baseDue.isEmpty()) {
      Thread thread = Threads.daemon("prefix-watch", this::watchUntilBaseIsDue);
      watcher = Optional.of(thread);
      thread.start();
    }
  }

  private void watchUntilBaseIsDue() {
    try {
      while (!isClosed() && baseDue.isEmpty()) {
        advance(SLICE);
      }
    } catch (IOException e) {
      spool.fail(new UncheckedIOException(e));
    } catch (RuntimeException e) {
      spool.fail(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      watch.ifPresent(KeyspaceWatch::close);
    }
  }

  @Override
  public long waitingBytes() {
    return spool.diskBytes();
  }

  private Optional<StreamItem> nextReady(Duration wait) throws IOException, InterruptedException {
    return ready.isEmpty()
        ? spool.poll(wait).map(entry -> ((SpooledItem.Item) entry).item())
        : Optional.of(ready.remove());
  }

  private boolean isClosed() {
    return closing.getCount() == 0;
  }

  private static Duration untilNext(long deadline) {
    Duration left = Duration.ofNanos(Math.max(deadline - System.nanoTime(), 0));
    return left.compareTo(SLICE) < 0 ? left : SLICE;
  }

  private void handedOut(StreamItem item) {
    if (item instanceof Complete mark) {
      listener.accept(mark);
    }
  }

  private void advance(Duration wait) throws IOException, InterruptedException {
    try {
      if (base.isPresent()) {
        readBase(base.get());
      } else if (pauseUntilNanos - System.nanoTime() > 0) {
        boolean unused = closing.await(wait.toNanos(), TimeUnit.NANOSECONDS);
      } else if (baseDue.isPresent()) {
        beginBase(baseDue.get());
      } else if (watch.isEmpty()) {
        beginWatch();
      } else {
        listen(watch.get(), wait);
      }
    } catch (LodestoneException e) {
      recover(e);
    }
  }

  private void beginBase(Reason reason) throws IOException {
    stopWatching();
    Instant now = clock.instant();
    boolean anywhere = reason == Reason.DIVERGED || lastMark.equals(Instant.MIN);
    long wanted = anywhere ? 0 : complete;
    PrefixSnapshotReader fetched =
        PrefixSnapshotReader.fetch(connection, keys, wanted, options.spoolDirectory());
    base = Optional.of(fetched);
    baseAt = fetched.revision() == wanted ? lastMark : now;
    baseDue = Optional.empty();
    StreamOrigin origin = new StreamOrigin(connection.clusterId().value(), fetched.memberId(), "");
    ready.add(new BaseStart(origin, baseAt, reason, Optional.of(prefix)));
    ready.add(new Compaction(fetched.revision(), fetched.revision()));
    ready.addAll(fetched.leases());
    LOG.atInfo()
        .addKeyValue("reason", reason)
        .addKeyValue("revision", fetched.revision())
        .log("taking a base of one prefix");
  }

  private void readBase(PrefixSnapshotReader fetched) throws IOException {
    Optional<RevisionRecord> row = fetched.next();
    if (row.isPresent()) {
      ready.add(row.get());
      return;
    }
    mark(fetched.revision(), baseAt);
    base = Optional.empty();
    fetched.close();
  }

  private void beginWatch() throws InterruptedException {
    long ahead = connection.revision(keys) - complete;
    if (ahead < 0) {
      baseDue = Optional.of(Reason.DIVERGED);
      return;
    }
    Endpoint endpoint = connection.endpoints().get(member);
    watch =
        Optional.of(
            KeyspaceWatch.open(
                connection, endpoint, keys, complete + 1, deliveries.next(ahead), TIMEOUT));
    unproved = true;
    asked = Optional.empty();
    promised = Optional.empty();
    heardNanos = System.nanoTime();
    askedNanos = heardNanos - options.heartbeatInterval().toNanos();
  }

  private void listen(KeyspaceWatch open, Duration wait) throws IOException, InterruptedException {
    askHowFar(open);
    Optional<WatchResponse> response = open.poll(wait);
    if (response.isPresent()) {
      take(response.get());
    } else if (System.nanoTime() - heardNanos
        > deliveries.timeout(options.stallTimeout()).toNanos()) {
      deliveries.stalled();
      throw new UnavailableException(
          "Watch on " + connection.endpoints().get(member) + " is not reporting its progress",
          "check the member: it may be cut off or overloaded",
          false,
          null);
    }
  }

  private void askHowFar(KeyspaceWatch open) {
    boolean due = System.nanoTime() - askedNanos >= options.heartbeatInterval().toNanos();
    if (due) {
      asked = asked.or(() -> Optional.of(clock.instant()));
      askedNanos = System.nanoTime();
      open.requestProgress();
    }
  }

  private void take(WatchResponse response) throws IOException {
    if (response.getCanceled()) {
      begin(Reason.COMPACTED, "the cluster compacted revisions before they were read");
      return;
    }
    heardNanos = System.nanoTime();
    retries.succeeded();
    deliveries.eventReceived();
    if (unproved && isCompactedPastStart()) {
      begin(Reason.COMPACTED, "the cluster compacted the watch's start revision");
      return;
    }
    unproved = false;
    if (response.getEventsCount() == 0 && !response.getFragment()) {
      answered(response.getHeader().getRevision());
      return;
    }
    for (Event event : response.getEventsList()) {
      if (event.getKv().getModRevision() <= complete) {
        begin(
            Reason.COMPACTED,
            "an event of revision "
                + event.getKv().getModRevision()
                + " arrived after the member had reported progress past it");
        return;
      }
      take(event);
    }
    if (!response.getFragment()) {
      finish();
    }
  }

  /**
   * See {@link ResumingWatcher}: a watch that begins at the compact revision may lack deletions.
   */
  private boolean isCompactedPastStart() {
    return complete > 0
        && compactions.isCompactedPast(connection.endpoints().get(member), complete);
  }

  private void begin(Reason reason, String why) throws IOException {
    LOG.atWarn().addKeyValue("position", complete).log(why);
    stopWatching();
    baseDue = Optional.of(reason);
  }

  private void answered(long revision) throws IOException {
    if (asked.isEmpty()) {
      return;
    }
    Instant at = asked.get();
    asked = Optional.empty();
    Optional<Complete> confirmed =
        promised.filter(one -> one.revision() >= complete && one.at().isAfter(lastMark));
    if (confirmed.isPresent()) {
      mark(confirmed.get().revision(), confirmed.get().at());
    }
    promised = Optional.of(new Complete(revision, at));
  }

  private void take(Event event) throws IOException {
    long main = event.getKv().getModRevision();
    if (begun != main) {
      finish();
      begun = main;
    }
    Revision revision = new Revision(main, begunRows++);
    spool.append(
        event.getType() == Event.EventType.DELETE
            ? RevisionRecord.delete(revision, event.getKv().getKey())
            : RevisionRecord.put(
                revision,
                connection.identity().isKine() ? Kine.withVersion(event.getKv()) : event.getKv()));
  }

  private void finish() throws IOException {
    if (begunRows > 0) {
      begunRows = 0;
      mark(begun, clock.instant());
    }
  }

  private void mark(long revision, Instant at) throws IOException {
    lastMark = at;
    complete = revision;
    spool.append(new Complete(revision, lastMark));
    spool.publish();
  }

  /** Prepares another attempt after a pause, or gives up by throwing {@code failure}. */
  private void recover(LodestoneException failure) throws IOException {
    stopWatching();
    if (isClosed()) {
      return;
    }
    if (!deliveries.isTooLarge(failure) && !retries.mayCure(failure)) {
      throw failure;
    }
    if (deliveries.isExhausted()) {
      deliveries.eventReceived();
      baseDue = Optional.of(Reason.REQUESTED);
      lastMark = Instant.MIN; // at this position the same revision would come again
    }
    member = (member + 1) % connection.endpoints().size();
    long pause = retries.next(complete, failure);
    pauseUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause);
  }

  private void stopWatching() throws IOException {
    watch.ifPresent(KeyspaceWatch::close);
    watch = Optional.empty();
    begunRows = 0;
    spool.rollback();
  }

  @Override
  public void close() throws IOException {
    closing.countDown();
    watch.ifPresent(KeyspaceWatch::close);
    watcher.ifPresent(Thread::interrupt);
    watcher.ifPresent(Uninterruptibles::joinUninterruptibly);
    try (directory;
        spool) {
      if (base.isPresent()) {
        base.get().close();
      }
    }
  }
}
