package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import io.lodestone.auth.AuthStore;
import io.lodestone.client.UnavailableException;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the source by a watch, as an ordinary client does, and applies the changes to the engine
 * that the replica serves. Confined to one thread, except for {@link #stop} and {@link #handOver}.
 * The monitor is held while the engine is changed.
 *
 * <p>If the source has compacted revisions that the replica still needs, or is far ahead, the
 * replica needs a new snapshot. The snapshot is imported into a new engine. The replica serves the
 * old engine until the new one is complete. If only users or roles have changed, the replica keeps
 * its engine, and {@link IncrementalSnapshotApplier} updates it from a snapshot.
 *
 * <p>Changes are not synced to disk. After a power loss, the engine is at an earlier revision, and
 * the replica continues from there.
 */
final class WatchFollower implements SourceFollower, Promotable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchFollower.class);
  private static final Duration LONGEST_WAIT = Duration.ofMillis(200);

  /**
   * Changes that arrive within this time are applied and published together: a few revisions cost
   * hardly more than one.
   */
  private static final long PAUSE_MICROS = 2000;

  private static final int MOST_BYTES = 256 << 10;
  private static final int MOST_ITEMS = 1000;

  private final EtcdClusterSource source;
  private final EarlySnapshotImport ahead;
  private final Predicate<AuthStore> usersChanged;
  private final ReplicaDirectory directory;
  private final ServedEngine audience;
  private final RestOfBackup rest;
  private Optional<Path> engineDirectory = Optional.empty();
  private volatile boolean handedOver;
  private final List<StreamItem> waiting = new ArrayList<>();
  private Optional<Engine> engine = Optional.empty();
  private Optional<Base> base = Optional.empty();
  private Optional<IncrementalSnapshotApplier> inPlace = Optional.empty();
  private int completeBases;
  private long waitingBytes;

  /** Whether the engine has the beginning of a revision whose end has not arrived yet. */
  private boolean begunRevision;

  private volatile boolean stopped;

  /** A base in progress. */
  private record Base(Path target, EngineSink sink) {}

  /**
   * @param usersChanged whether the source has other users or roles than the copy
   */
  WatchFollower(
      EtcdClusterSource source,
      EarlySnapshotImport ahead,
      Predicate<AuthStore> usersChanged,
      ReplicaDirectory directory,
      ServedEngine audience,
      RestOfBackup rest) {
    this.rest = rest;
    this.source = source;
    this.ahead = ahead;
    this.usersChanged = usersChanged;
    this.directory = directory;
    this.audience = audience;
  }

  @Override
  public void resume() throws IOException {
    Optional<Path> newest = directory.newest();
    if (newest.isPresent()) {
      open(newest.get());
    }
  }

  /** Opens a source only if it is needed. */
  @FunctionalInterface
  interface Opening {
    RevisionSource open() throws IOException;
  }

  /**
   * Takes the first base from elsewhere, completely, if there is no base yet; {@link #run} then
   * continues after it, or takes a new base if the source has compacted past it.
   */
  void seed(Opening elsewhere) throws IOException, InterruptedException {
    if (engine.isPresent()) {
      return;
    }
    Path target = directory.next();
    try (RevisionStream stream = elsewhere.open().openAtBase(Reason.INITIAL);
        EngineSink sink = new EngineSink(target, StoreImportOptions.EXACT)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        if (stopped) {
          return;
        }
        sink.accept(item);
      }
      long revision = sink.commit();
      LOG.atInfo().addKeyValue("revision", revision).log("took the first base from elsewhere");
    }
    open(target);
  }

  @Override
  public void run() throws IOException, InterruptedException {
    try {
      follow();
    } catch (IOException | LodestoneException e) {
      if (!handedOver) {
        throw e;
      }
      LOG.atDebug().setCause(e).log("the former source has failed");
    }
  }

  private void follow() throws IOException, InterruptedException {
    Optional<RevisionStream> opened = awaitStream();
    if (opened.isEmpty()) {
      return;
    }
    try (RevisionStream stream = opened.get()) {
      while (!stopped) {
        Optional<StreamItem> item = stream.poll(completeBases > 0 ? Duration.ZERO : LONGEST_WAIT);
        if (step(item)) {
          TimeUnit.MICROSECONDS.sleep(PAUSE_MICROS);
        }
      }
    } finally {
      if (base.isPresent()) {
        base.get().sink().close();
      }
    }
  }

  /**
   * Takes an item, and applies what is due. Returns whether the source has nothing more for now.
   */
  private synchronized boolean step(Optional<StreamItem> item) throws IOException {
    if (stopped) {
      return false;
    }
    if (item.isPresent()) {
      take(item.get());
    }
    if (completeBases > 0 && isEnough()) {
      apply();
    } else if (completeBases == 0 && isEnough() && engine.isPresent()) {
      engine.get().followBeginning(List.copyOf(waiting));
      begunRevision = true;
      waiting.clear();
      waitingBytes = 0;
    } else if (completeBases > 0 && item.isEmpty()) {
      apply();
      return true;
    }
    return false;
  }

  @Override
  public synchronized Handover handOver(boolean force) throws IOException {
    Engine copy = engine.orElseThrow();
    if (!force) {
      rest.requireReadable();
    }
    if (completeBases > 0) {
      apply();
    }
    copy.discardPartialRevision();
    handedOver = true;
    stopped = true;
    long highest = rest.applyTo(copy);
    return new Handover(engineDirectory.orElseThrow(), Math.max(highest, copy.revision()));
  }

  private boolean isEnough() {
    return waitingBytes >= MOST_BYTES || waiting.size() >= MOST_ITEMS;
  }

  @Override
  public void stop() {
    stopped = true;
  }

  /**
   * Opens the source's stream. If there is already a copy to serve, waits until the source can be
   * reached. Empty once stopped.
   */
  private Optional<RevisionStream> awaitStream() throws IOException, InterruptedException {
    for (int attempt = 1; !stopped; attempt++) {
      try {
        return Optional.of(stream());
      } catch (LodestoneException e) {
        if (engine.isEmpty() || !UnavailableException.isAbsence(e)) {
          throw e;
        }
        (attempt == 1 ? LOG.atWarn() : LOG.atDebug())
            .addKeyValue("reason", e.getMessage())
            .log("the source cannot be reached; trying again every second");
      }
      TimeUnit.SECONDS.sleep(1);
    }
    return Optional.empty();
  }

  private RevisionStream stream() throws IOException, InterruptedException {
    if (engine.isEmpty()) {
      ahead.into(directory.next());
      return source.openAtBase(Reason.INITIAL);
    }
    EtcdClusterSource same =
        HistoryMatch.lastChange(engine.get()).map(source::whichMade).orElse(source);
    RevisionStream changes = same.openAfter(engine.get().revision(), engine.get().leases().list());
    boolean continues = false;
    try {
      continues = !usersChanged.test(engine.get().auth());
    } finally {
      if (!continues) {
        changes.close();
      }
    }
    return continues ? changes : same.openAtBase(Reason.AUTH_CHANGED);
  }

  private void take(StreamItem item) throws IOException {
    if (item instanceof BaseStart start) {
      begin(start);
    }
    if (inPlace.isPresent()) {
      takeInPlace(inPlace.get(), item);
      return;
    }
    if (base.isPresent()) {
      takeOfBase(base.get(), item);
      return;
    }
    waiting.add(item);
    if (item instanceof RevisionRecord row) {
      waitingBytes += row.value().size();
    } else if (item instanceof Complete) {
      completeBases = waiting.size();
    }
  }

  private void apply() throws IOException {
    directory.requireRoom();
    List<StreamItem> items = waiting.subList(0, completeBases);
    engine.orElseThrow().follow(List.copyOf(items), Durability.BY_LOG);
    begunRevision = false;
    Complete mark = (Complete) items.get(completeBases - 1);
    items.clear();
    completeBases = 0;
    waitingBytes = 0;
    publish(mark);
  }

  private void publish(Complete mark) {
    audience.reached(mark.revision());
    audience.current(mark.at());
  }

  private void begin(BaseStart start) throws IOException {
    if (start.reason() == Reason.DIVERGED) {
      throw diverged("no longer has the history that this replica holds");
    }
    if (base.isPresent()) {
      base.get().sink().close();
      base = Optional.empty();
    }
    waiting.clear();
    completeBases = 0;
    waitingBytes = 0;
    if (begunRevision) {
      engine.orElseThrow().discardPartialRevision();
      begunRevision = false;
    }
    LOG.atInfo().addKeyValue("reason", start.reason()).log("copying a base");
    if (start.reason() == Reason.AUTH_CHANGED && engine.isPresent()) {
      inPlace = Optional.of(new IncrementalSnapshotApplier(engine.get(), start));
    } else {
      inPlace = Optional.empty();
      startAlongside();
    }
  }

  private Base startAlongside() throws IOException {
    Path target = directory.next();
    Base begun = new Base(target, ahead.store(target));
    base = Optional.of(begun);
    return begun;
  }

  /**
   * Applies an item of a base to the present engine. The second item shows whether that is
   * possible.
   */
  private void takeInPlace(IncrementalSnapshotApplier coming, StreamItem item) throws IOException {
    if (item instanceof Compaction compaction && !coming.fits(compaction)) {
      inPlace = Optional.empty();
      EngineSink sink = startAlongside().sink();
      sink.accept(coming.start());
      sink.accept(compaction);
    } else if (item instanceof Complete mark) {
      requireNotBack(mark);
      inPlace = Optional.empty();
      coming.finish();
      publish(mark);
      LOG.atInfo().addKeyValue("revision", mark.revision()).log("took users and roles again");
    } else {
      coming.accept(item);
    }
  }

  private void takeOfBase(Base coming, StreamItem item) throws IOException {
    coming.sink().accept(item);
    if (item instanceof Complete mark) {
      requireNotBack(mark);
      base = Optional.empty();
      try (EngineSink sink = coming.sink()) {
        sink.commit();
      }
      open(coming.target());
      publish(mark);
      LOG.atInfo().addKeyValue("revision", mark.revision()).log("serving from the new base");
    }
  }

  private void requireNotBack(Complete mark) {
    if (mark.revision() < engine.map(Engine::revision).orElse(0L)) {
      throw diverged("has gone back to revision " + mark.revision());
    }
  }

  private LodestoneException diverged(String what) {
    return new SourceMismatchException(
            "the source "
                + what
                + ", which is at revision "
                + engine.map(Engine::revision).orElse(0L)
                + ": it was restored or rebuilt meanwhile",
            "check the source; to copy it as it is now, start again with an empty data"
                + " directory")
        .remediedBy(ReplicaRemedy.DATA_DIR);
  }

  private synchronized void open(Path directoryOfBase) throws IOException {
    Engine next = audience.open(directoryOfBase);
    engineDirectory = Optional.of(directoryOfBase);
    engine = Optional.of(next);
    audience.replaced(next);
    directory.keepOnly(directoryOfBase);
  }
}
