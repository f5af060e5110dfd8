package io.lodestone.mvcc.watch;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.Revision;
import io.lodestone.api.StoreException;
import io.lodestone.mvcc.ChangeListener;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.log.Change;
import io.lodestone.mvcc.watch.Watcher.Phase;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events to watchers. Synced watchers get the events of new changes from the apply thread.
 * Watchers that start in the past, or that could not keep up, get their events from the stored
 * history. Public methods are thread-safe and never block; the rest is confined to the watch
 * thread.
 *
 * <p>Memory is bounded: each watcher has a limit, up to 64 MiB of events wait for the watch thread,
 * and there is one read of the history at a time. If more events wait, they are dropped, and all
 * watchers read them from the history. An event is encoded once for all watchers that get it
 * together.
 */
public final class WatchHub implements ChangeListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);
  private static final long MAX_HANDED_OVER_BYTES = 64 << 20;
  private static final int GROUP_SIZE = 512;

  /** Watchers further apart do not read history together: the later would wait for the earlier. */
  private static final long GROUP_REVISIONS = 10_000;

  private final Supplier<EngineView> views;
  private final WatchInbox inbox;
  private final WatcherIndex synced = new WatcherIndex();
  private final Set<Watcher> waiting = new LinkedHashSet<>();
  private final List<Watcher> touched = new ArrayList<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final UnsyncedWatcherThread history = new UnsyncedWatcherThread(failure::complete);
  private final AtomicLong watchers = new AtomicLong();
  private final AtomicLong watchersOfPrevious = new AtomicLong();
  private boolean reading;
  private long head;

  /**
   * Must be made, and added to the engine's listeners, before the engine applies anything.
   *
   * @param views opens a view of the engine's present state
   */
  public WatchHub(Supplier<EngineView> views) {
    this(views, MAX_HANDED_OVER_BYTES);
  }

  WatchHub(Supplier<EngineView> views, long maxHandedOverBytes) {
    this.views = views;
    this.inbox =
        new WatchInbox(
            maxHandedOverBytes,
            () -> watchers.get() > 0,
            this::deliver,
            this::overrun,
            failure::complete);
    try (EngineView view = views.get()) {
      head = view.revision();
    }
  }

  public void start() {
    history.start();
    inbox.start();
  }

  /** Completes if an error has ended one of the threads. Watchers get no further events then. */
  public CompletableFuture<Throwable> failure() {
    return failure.copy();
  }

  @Override
  public void changed(long revision, List<Change> changes) {
    inbox.handOver(revision, changes);
  }

  @Override
  public void skipped(long revision) {
    inbox.skip(revision);
  }

  @Override
  public boolean needsPrevious() {
    return watchersOfPrevious.get() > 0;
  }

  /**
   * Creates a watcher. The sink hears of this before anything else. The range must not be empty.
   */
  public Watcher watch(WatchRequest request, WatchSink sink) {
    Watcher watcher = new Watcher(this, request, sink);
    watchers.incrementAndGet();
    watchersOfPrevious.addAndGet(request.previous() ? 1 : 0);
    inbox.post(() -> register(watcher));
    return watcher;
  }

  /**
   * Reports the store's revision once, if all the watchers have received everything up to it;
   * otherwise does nothing.
   *
   * @param whenSynced called on the watch thread, after the events of that revision
   */
  public void progress(Collection<Watcher> watchers, LongConsumer whenSynced) {
    List<Watcher> asked = List.copyOf(watchers);
    inbox.post(
        () -> {
          if (!asked.isEmpty() && asked.stream().allMatch(this::isUpToDate)) {
            whenSynced.accept(head);
          }
        });
  }

  /**
   * Reports the store's revision after all creations, cancellations and progress requests made
   * before.
   */
  public void revision(LongConsumer told) {
    inbox.post(() -> told.accept(head));
  }

  /** How many watchers there are. */
  public long watchers() {
    return watchers.get();
  }

  /** How many watchers have not received all changes yet. */
  public long slowWatchers() {
    return Math.max(0, watchers.get() - synced.size());
  }

  private boolean isUpToDate(Watcher watcher) {
    return watcher.phase == Phase.SYNCED
        && watcher.next.main() <= head + 1
        && watcher.request().startRevision() <= head;
  }

  void resume(Watcher watcher) {
    inbox.post(
        () -> {
          if (watcher.phase == Phase.BLOCKED) {
            place(watcher);
            readHistory();
          }
        });
  }

  void cancel(Watcher watcher, LongConsumer done) {
    inbox.post(
        () -> {
          remove(watcher);
          done.accept(head);
        });
  }

  private void remove(Watcher watcher) {
    if (watcher.phase != Phase.GONE) {
      watchers.decrementAndGet();
      watchersOfPrevious.addAndGet(watcher.request().previous() ? -1 : 0);
    }
    switch (watcher.phase) {
      case SYNCED -> synced.remove(watcher);
      case WAITING -> waiting.remove(watcher);
      case READING, BLOCKED, GONE -> {
        // These watchers are in no collection.
      }
    }
    watcher.phase = Phase.GONE;
  }

  private void register(Watcher watcher) {
    long start = watcher.request().startRevision();
    watcher.next = new Revision(start <= 0 ? head + 1 : start, 0);
    watcher.sink().created(head);
    place(watcher);
    readHistory();
  }

  /** Puts the watcher into the collection that fits its position. */
  private void place(Watcher watcher) {
    if (watcher.next.main() > head) {
      watcher.phase = Phase.SYNCED;
      synced.add(watcher);
    } else {
      watcher.phase = Phase.WAITING;
      waiting.add(watcher);
    }
  }

  /**
   * Offers events to the sink. Returns false if the sink's buffer is full; a failed sink is not
   * called again.
   */
  private boolean offer(Watcher watcher, EventBatch events) {
    try {
      return watcher.sink().offer(events);
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("could not notify a watcher, so it was cancelled");
      remove(watcher);
      return true;
    }
  }

  private void deliver(long revision, List<Change> changes) {
    if (needsPrevious() && changes.stream().anyMatch(Change::lacksPrevious)) {
      // The first watcher of previous values was created while these changes were applied.
      unsync(revision);
      return;
    }
    if (!synced.isEmpty()) {
      for (int i = 0; i < changes.size(); i++) {
        gather(changes, i);
      }
      touched.forEach(watcher -> offerGathered(watcher, revision));
      touched.clear();
    }
    head = revision;
  }

  private void gather(List<Change> changes, int at) {
    RevisionRecord record = changes.get(at).record();
    WatchEvent event = new WatchEvent(record, () -> before(changes, at));
    synced.forEachOn(
        record.key(),
        watcher -> {
          if (record.main() >= watcher.next.main() && watcher.request().wants(record)) {
            if (watcher.gathered.isEmpty()) {
              touched.add(watcher);
            }
            watcher.gathered.add(event);
          }
        });
  }

  /**
   * The key as it was one revision before. Earlier changes within the same revision do not count.
   */
  private static Optional<ByteString> before(List<Change> changes, int at) {
    RevisionRecord record = changes.get(at).record();
    Optional<RevisionRecord> previous = changes.get(at).previous();
    for (int i = at - 1; previous.isPresent() && previous.get().main() == record.main(); i--) {
      if (changes.get(i).record().equals(previous.get())) {
        previous = changes.get(i).previous();
      }
    }
    return previous.map(RevisionRecord::value);
  }

  private void offerGathered(Watcher watcher, long revision) {
    WatchEventBatcher portions =
        new WatchEventBatcher(watcher.gathered, watcher.request().previous());
    watcher.gathered.clear();
    while (watcher.phase == Phase.SYNCED && !portions.isEmpty()) {
      long first = portions.nextRevision();
      if (!offer(watcher, portions.take(revision))) {
        synced.remove(watcher);
        watcher.next = new Revision(first, 0);
        watcher.phase = Phase.BLOCKED;
      }
    }
  }

  /**
   * Makes synced watchers read the changes up to {@code revision} from the history, because those
   * changes were dropped.
   */
  private void overrun(long revision) {
    if (!synced.isEmpty() && !isCompactedAt(revision)) {
      LOG.atWarn()
          .addKeyValue("from", head + 1)
          .addKeyValue("to", revision)
          .log("watchers cannot keep up with changes, and are catching up from history");
    }
    unsync(revision);
  }

  /** A promotion skips revisions that never existed, and compacts at the last of them. */
  private boolean isCompactedAt(long revision) {
    try (EngineView view = views.get()) {
      return view.compactRevision() >= revision;
    }
  }

  /** Advances to {@code revision}, and makes the synced watchers read up to it from the history. */
  private void unsync(long revision) {
    long unseen = head + 1;
    head = revision;
    for (Watcher watcher : synced.drain()) {
      watcher.next = new Revision(Math.max(watcher.next.main(), unseen), 0);
      place(watcher);
    }
    readHistory();
  }

  private void readHistory() {
    if (reading || waiting.isEmpty()) {
      return;
    }
    Map<Watcher, Revision> positions = nextGroup();
    long pieceBytes = pieceBytes(positions.keySet());
    reading = true;
    history.execute(
        () -> {
          try (EngineView view = views.get()) {
            UnsyncedWatcherSync.Result result =
                new UnsyncedWatcherSync(view, pieceBytes).read(positions);
            inbox.post(() -> settle(result));
          } catch (IOException | RuntimeException e) {
            inbox.post(() -> fail(positions.keySet(), e));
          }
        });
  }

  /**
   * How much each watcher may get. The free buffer space is shared out evenly, since any client may
   * stop reading.
   */
  private static long pieceBytes(Collection<Watcher> group) {
    long room =
        group.stream().mapToLong(watcher -> watcher.sink().remainingBytes()).min().orElse(0);
    return Math.max(WatchEventBatcher.MAX_BYTES, room / group.size());
  }

  /** The watcher that waits longest, and others whose position is near. */
  private Map<Watcher, Revision> nextGroup() {
    Map<Watcher, Revision> positions = new HashMap<>();
    long first = waiting.iterator().next().next.main();
    Iterator<Watcher> all = waiting.iterator();
    while (all.hasNext() && positions.size() < GROUP_SIZE) {
      Watcher watcher = all.next();
      if (Math.abs(watcher.next.main() - first) <= GROUP_REVISIONS) {
        all.remove();
        watcher.phase = Phase.READING;
        positions.put(watcher, watcher.next);
      }
    }
    return positions;
  }

  private void settle(UnsyncedWatcherSync.Result result) {
    reading = false;
    result.compacted().stream()
        .filter(watcher -> watcher.phase != Phase.GONE)
        .forEach(watcher -> end(watcher, result.compactRevision()));
    result.pieces().stream()
        .filter(piece -> piece.watcher().phase != Phase.GONE)
        .forEach(piece -> take(piece, result.head()));
    readHistory();
  }

  private void end(Watcher watcher, long compactRevision) {
    remove(watcher);
    watcher.sink().compacted(compactRevision);
  }

  private void take(UnsyncedWatcherEvents piece, long storeRevision) {
    Watcher watcher = piece.watcher();
    if (piece.isTooLarge()) {
      remove(watcher);
      watcher.sink().failed(new StoreException(ErrorCode.RESPONSE_TOO_LARGE));
      return;
    }
    if (!piece.isEmpty() && !offer(watcher, piece.batch(storeRevision))) {
      watcher.phase = Phase.BLOCKED;
    } else if (watcher.phase != Phase.GONE) {
      watcher.next = piece.next();
      place(watcher);
    }
  }

  private void fail(Collection<Watcher> watchers, Exception cause) {
    reading = false;
    LOG.atError().setCause(cause).log("history cannot be read; cancelling its watchers");
    for (Watcher watcher : watchers) {
      if (watcher.phase != Phase.GONE) {
        remove(watcher);
        watcher.sink().failed(cause);
      }
    }
    readHistory();
  }

  /** Stops all notifications. Must be called before the engine is closed. */
  @Override
  public void close() {
    history.close();
    inbox.close();
  }
}
