package io.lodestone.replica;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.PrefetchedStream;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a standby's engine, with the lineage and the pace that belong to it, in memory and on disk.
 * Its monitor keeps the follower's writes apart from a pause and from the handover, and is never
 * held while the repository is read. Thread-safe.
 */
@NullMarked
final class StandbyCopy {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyCopy.class);

  /** The engine, where it lies, and whose history it has. */
  private record Loaded(Engine engine, Path directory, Lineage lineage) {}

  private final Path root;
  private final ReplicaDirectory directory;
  private final ServedEngine served;
  private final RepositoryUpstream upstream;
  private volatile Optional<Loaded> loaded = Optional.empty();
  private volatile Pace pace;
  private volatile Optional<Lineage> first = Optional.empty();
  private volatile boolean ended;

  StandbyCopy(
      StandbyOptions options,
      ReplicaDirectory directory,
      ServedEngine served,
      RepositoryUpstream upstream) {
    this.root = options.serving().dataDir();
    this.directory = directory;
    this.served = served;
    this.upstream = upstream;
    this.pace = new Pace(options.delay(), OptionalLong.empty());
  }

  /** Returns what an earlier run has left; empty if there is no copy that can be continued. */
  Optional<StandbyFile> stored() throws IOException {
    Optional<String> newest = directory.newest().map(base -> base.getFileName().toString());
    return StandbyFile.read(root).filter(file -> newest.equals(Optional.of(file.base())));
  }

  /** Returns the record of an earlier base, if a crash has left it beside a newer one. */
  Optional<StandbyFile> outdated() throws IOException {
    return stored().isPresent()
        ? Optional.empty()
        : StandbyFile.read(root).filter(file -> !file.base().equals(StandbyFile.NO_BASE));
  }

  /** Takes the pause and the first lineage of an earlier run. */
  void continueFrom(StandbyFile stored) {
    pace = new Pace(pace.delay(), stored.limit());
    first = Optional.of(stored.first());
  }

  /** Serves the copy of an earlier run. */
  synchronized void reopen(StandbyFile stored) throws IOException {
    continueFrom(stored);
    serve(directory.newest().orElseThrow(), stored.lineage());
  }

  /**
   * Loads a point of the repository beside the present copy, and then serves it. Gives up if the
   * standby ends meanwhile, or is paused at another revision.
   */
  void load(RepositorySource point) throws IOException, InterruptedException {
    if (loaded.isEmpty()) {
      var unused = directory.identityOfStandby(point.lineage().clusterId());
      if (StandbyFile.read(root).isEmpty()) {
        new StandbyFile(StandbyFile.NO_BASE, point.lineage(), point.lineage(), pace.limit())
            .write(root);
      }
    }
    OptionalLong limit = pace.limit();
    Path target = directory.next();
    LOG.atInfo()
        .addKeyValue("lineage", point.lineage())
        .addKeyValue("revision", point.revision())
        .log("loading a base");
    try (RevisionStream stream = PrefetchedStream.of(point.openAtBase(Reason.INITIAL));
        EngineSink sink = new EngineSink(target, StoreImportOptions.EXACT)) {
      Instant stateAt = Instant.EPOCH;
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        if (ended || !pace.limit().equals(limit)) {
          return;
        }
        requireAllKeys(item, point.lineage());
        stateAt = item instanceof Complete mark ? mark.at() : stateAt;
        sink.accept(item);
      }
      replaceBy(sink, target, point.lineage(), limit, stateAt);
    }
  }

  private static void requireAllKeys(StreamItem item, Lineage lineage) {
    if (item instanceof BaseStart start && start.prefix().isPresent()) {
      throw new LodestoneException(
          "lineage " + lineage + " holds only the keys below a prefix, so it cannot be served",
          "use a backup of the whole cluster, or restore those keys into a running cluster");
    }
  }

  private synchronized void replaceBy(
      EngineSink sink, Path target, Lineage lineage, OptionalLong limit, Instant stateAt)
      throws IOException {
    if (!ended && pace.limit().equals(limit)) {
      var unused = sink.commit();
      served.current(stateAt);
      serve(target, lineage);
    }
  }

  private void serve(Path base, Lineage lineage) throws IOException {
    var unused = directory.identityOfStandby(lineage.clusterId());
    upstream.follows(lineage, pace);
    Loaded next = new Loaded(served.open(base), base, lineage);
    served.replaced(next.engine());
    loaded = Optional.of(next);
    save(next, pace);
    directory.keepOnly(base);
  }

  private void save(Loaded copy, Pace next) throws IOException {
    first = first.or(() -> Optional.of(copy.lineage()));
    new StandbyFile(
            copy.directory().getFileName().toString(),
            first.orElseThrow(),
            copy.lineage(),
            next.limit())
        .write(root);
    pace = next;
    upstream.follows(copy.lineage(), next);
  }

  /** Fails if the copy would go on growing into its disk's reserve. */
  void requireRoom() throws IOException {
    if (!pace.stopsAt(engine().revision())) {
      directory.requireRoom();
    }
  }

  boolean isLoaded() {
    return loaded.isPresent();
  }

  Engine engine() {
    return loaded.orElseThrow().engine();
  }

  Lineage lineage() {
    return loaded.orElseThrow().lineage();
  }

  /** Returns the directory for temporary files. */
  Path spool() {
    return directory.spool();
  }

  Pace pace() {
    return pace;
  }

  /** Applies what is due of the steps that were read. */
  synchronized BackupReplay.Progress apply(BackupReplay replay, boolean ignoringDelay, Instant now)
      throws IOException {
    Pace present = ignoringDelay ? new Pace(Duration.ZERO, pace.limit()) : pace;
    return ended ? BackupReplay.Progress.HELD : replay.apply(present, now);
  }

  /** Takes back the beginning of a revision whose end has not been applied. */
  synchronized void discardPartialRevision() throws IOException {
    if (!ended) {
      engine().discardPartialRevision();
    }
  }

  /** Goes on in a lineage that continues the present one. */
  synchronized void switchTo(Lineage successor) throws IOException {
    if (!ended) {
      Loaded next = new Loaded(engine(), loaded.orElseThrow().directory(), successor);
      save(next, pace);
      loaded = Optional.of(next);
      served.useClusterId(directory.identityOfStandby(successor.clusterId()).clusterId());
    }
  }

  /** Stops at the present revision. When this returns, that is on disk. */
  synchronized void pause() throws IOException {
    limitTo(engine().revision());
  }

  /** Goes on up to {@code revision}, and no further. When this returns, that is on disk. */
  synchronized void limitTo(long revision) throws IOException {
    if (loaded.isEmpty()) {
      pace = pace.limitedTo(revision);
      return;
    }
    if (revision < engine().revision()) {
      throw new LodestoneException(
          "the standby is at revision "
              + engine().revision()
              + " already, and cannot go back to "
              + revision,
          "start another standby at that moment; it can be promoted too");
    }
    change(pace.limitedTo(revision));
  }

  synchronized void unlimit() throws IOException {
    change(pace.unlimited());
  }

  private void change(Pace next) throws IOException {
    if (ended) {
      throw new StoreException(ErrorCode.STOPPED);
    }
    save(loaded.orElseThrow(), next);
  }

  /** Returns the engine's directory. From now on, nothing is applied to the engine here. */
  synchronized Path handOver() throws IOException {
    discardPartialRevision();
    end();
    return loaded.orElseThrow().directory();
  }

  void end() {
    ended = true;
  }

  boolean hasEnded() {
    return ended;
  }
}
