package io.lodestone.replica;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.follow.LogFeed;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.CopyComparison;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.files.BulkWork;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves at intervals that the backup can be restored to the standby's revision: reads what a
 * restore would read, and compares it row by row with the copy. Also compares the copy with the
 * newest HashKV that the cluster has reported. The result goes into the repository's verdict if the
 * standby may write there. Thread-safe; the engine must stay open until this is closed.
 */
@NullMarked
final class StandbyDrill implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyDrill.class);

  /** The first drill waits no longer than this, so that the start is not slowed down. */
  private static final Duration FIRST = Duration.ofMinutes(5);

  private final Engine engine;
  private final LazyRepository repository;
  private final RepositoryUpstream upstream;
  private final VerificationMetrics record;
  private final Path spool;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(BulkWork.threads("standby-drill"));
  private boolean toldReadOnly;

  StandbyDrill(
      Engine engine,
      LazyRepository repository,
      RepositoryUpstream upstream,
      VerificationMetrics record,
      Path spool) {
    this.engine = engine;
    this.repository = repository;
    this.upstream = upstream;
    this.record = record;
    this.spool = spool;
  }

  void start(Duration interval) {
    Duration first = interval.compareTo(FIRST) < 0 ? interval : FIRST;
    PeriodicTasks.withFixedDelay(thread, first, interval, this::drill);
  }

  private void drill() {
    Lineage lineage = upstream.lineage().orElseThrow();
    Instant stateAt = Instant.ofEpochMilli(upstream.status().getStateTimeMillis());
    try (EngineView view = engine.view()) {
      if (view.appliedTerm() == 0) { // else it was promoted just now
        drill(repository.get(), lineage, view, stateAt);
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      if (!thread.isShutdown()) {
        LOG.atWarn().addKeyValue("reason", e.getMessage()).log("the drill could not be finished");
      }
    }
  }

  private void drill(Repository backups, Lineage lineage, EngineView view, Instant stateAt)
      throws IOException {
    Optional<MemberChecks.Doubt> doubt =
        new MemberChecks(backups.log(lineage)).doubt(OptionalLong.of(view.revision()));
    if (doubt.isPresent()) {
      upstream.drilled(
          Optional.of("revision " + view.revision() + " cannot be proved: " + doubt.get().text()));
      return;
    }
    Optional<String> difference;
    try (Cursor rows = view.stored().from(ColumnFamily.REVISIONS, ByteString.EMPTY)) {
      difference =
          new CopyComparison(backups.log(lineage), spool)
              .findDifference(view.revision(), view.compactRevision(), () -> nextRow(rows));
    } catch (LodestoneException e) {
      try (LogFeed feed = new LogFeed(backups, lineage)) {
        Damage damage = feed.damageOf(e).orElseThrow(() -> e);
        backups.damage().record(backups.log(lineage), damage);
        difference = Optional.of(damage.message());
      }
    }
    Optional<SourceHash> reported =
        new SourceHashes(backups.log(lineage))
            .newestComparable(new RepositorySource(backups, lineage).at(view.revision()).plan())
            .filter(hash -> hash.compactRevision() >= view.compactRevision());
    if (difference.isEmpty() && reported.isPresent()) {
      HashKv ours = reported.get().hashOf(rows(view));
      difference =
          reported.filter(hash -> !hash.agrees(ours)).map(hash -> hash.describeDifference(ours));
    }
    if (difference.isPresent()) {
      fail(backups, lineage, view.revision(), difference.get());
    } else {
      pass(backups, lineage, view, stateAt, reported.isPresent());
    }
  }

  /** Leaves out the row by which a restore has raised the revision, as the backup's side does. */
  private static Optional<RevisionRecord> nextRow(Cursor rows) {
    while (rows.next()) {
      if (!rows.value().isEmpty()) {
        return Optional.of(RevisionRecord.ofRow(rows.key(), rows.value()));
      }
    }
    return Optional.empty();
  }

  /** Returns rows whose scan fails once this is closed, so that closing does not wait for it. */
  private RowScan rows(EngineView view) {
    return visitor ->
        view.rows()
            .scan(
                row -> {
                  if (thread.isShutdown()) {
                    throw new InterruptedIOException("the drill was ended");
                  }
                  return visitor.row(row);
                });
  }

  private void fail(Repository backups, Lineage lineage, long revision, String reason) {
    record.differed();
    upstream.drilled(Optional.of("the drill of revision " + revision + " has failed: " + reason));
    LOG.atError()
        .addKeyValue("revision", revision)
        .addKeyValue("reason", reason)
        .log("the drill has failed");
    new DrillProofs(backups.log(lineage))
        .recordFailure(revision, reason, Clock.systemUTC(), backups.warnings());
  }

  private void pass(
      Repository backups, Lineage lineage, EngineView view, Instant stateAt, boolean bySource)
      throws IOException {
    HashKv hash = HashKv.of(rows(view), view.compactRevision(), view.revision());
    upstream.drilled(Optional.empty());
    record.proved(view.revision());
    LOG.atInfo()
        .addKeyValue("revision", view.revision())
        .log("the backup can be restored, and equals the copy");
    Optional<DrillProof> last = new DrillProofs(backups.log(lineage)).last();
    if (stateAt.equals(Instant.EPOCH)
        || last.filter(proof -> proof.revision() > view.revision()).isPresent()) {
      return;
    }
    // Only a real restore tells how long one takes, so the figures of the last one are kept.
    DrillProof proof =
        new DrillProof(
            view.revision(),
            view.compactRevision(),
            Integer.toUnsignedLong(hash.hash()),
            Instant.now(),
            ThisHost.name(),
            bySource,
            last.map(DrillProof::bytes).orElse(0L),
            last.map(DrillProof::seconds).orElse(0.0));
    try {
      new DrillProofs(backups.log(lineage)).recordPass(proof, stateAt);
    } catch (RefusedStoreException | IOException e) {
      (toldReadOnly ? LOG.atDebug() : LOG.atInfo())
          .addKeyValue("reason", e.getMessage())
          .log("cannot record the proof in the repository; status and metrics show it");
      toldReadOnly = true;
    }
  }

  /** Ends a drill in progress, and waits for its end. */
  @Override
  public void close() {
    if (!MoreExecutors.shutdownAndAwaitTermination(shutDown(), 2, TimeUnit.MINUTES)) {
      LOG.atWarn().log("a drill does not end");
    }
  }

  private ExecutorService shutDown() {
    thread.shutdownNow();
    return thread;
  }
}
