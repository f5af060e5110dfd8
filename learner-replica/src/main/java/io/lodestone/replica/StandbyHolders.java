package io.lodestone.replica;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.replicapb.LeaseHolderChanges;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.RepositorySource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseHolders;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the leased keys whose holder changed between a standby's revision and the end of its
 * backup. Remembers the last result, which a promotion usually asks for again. Thread-safe.
 */
@NullMarked
final class StandbyHolders {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyHolders.class);

  /** Opens the last lineage that continues the standby's. */
  interface NewestLineage {
    RepositorySource open() throws IOException;
  }

  /** The two states that were compared. */
  private record Range(long revision, Lineage lineage, long endRevision) {}

  private record Result(Range range, HolderChanges changes) {}

  private final StandbyCopy copy;
  private final RepositoryUpstream upstream;
  private final NewestLineage newest;
  private volatile Optional<Result> last = Optional.empty();

  StandbyHolders(StandbyCopy copy, RepositoryUpstream upstream, NewestLineage newest) {
    this.copy = copy;
    this.upstream = upstream;
    this.newest = newest;
  }

  /**
   * Returns empty, and logs why, if the backup cannot be read within {@code budget}. The backup is
   * read on another thread, since a bucket that is lost with the cluster may never answer.
   */
  Optional<LeaseHolderChanges> compare(Duration budget) throws InterruptedException {
    Range now = new Range(copy.engine().revision(), copy.lineage(), upstream.repositoryRevision());
    Optional<Result> known = last.filter(result -> result.range().equals(now));
    if (known.isPresent()) {
      return Optional.of(encode(known.get().changes()));
    }
    FutureTask<Optional<HolderChanges>> task = new FutureTask<>(() -> read(budget));
    Threads.daemon("standby-lease-holders", task).start();
    try {
      return task.get(budget.toMillis(), TimeUnit.MILLISECONDS).map(StandbyHolders::encode);
    } catch (TimeoutException e) {
      return unknown("the later backup was not read within " + budget.toSeconds() + " s");
    } catch (ExecutionException e) {
      return unknown(FailureText.of(Throwables.getRootCause(e)));
    }
  }

  private static Optional<LeaseHolderChanges> unknown(String reason) {
    LOG.atWarn()
        .addKeyValue("reason", reason)
        .log("cannot check which leased keys changed their holder");
    return Optional.empty();
  }

  private Optional<HolderChanges> read(Duration budget) throws IOException, InterruptedException {
    try (LeaseHolders point = new LeaseHolders(copy.spool())) {
      long revision = collect(copy.engine(), point);
      if (point.isEmpty()) {
        return Optional.of(HolderChanges.NONE);
      }
      RepositorySource lineage = newest.open().withoutDetours();
      Range range = new Range(revision, lineage.lineage(), lineage.revision());
      if (range.endRevision() <= revision) {
        return Optional.of(HolderChanges.NONE);
      }
      try (RevisionStream later = lineage.openFromStateAt(revision)) {
        Optional<HolderChanges> changes = point.compareWith(later, budget);
        changes.ifPresent(found -> last = Optional.of(new Result(range, found)));
        return changes;
      }
    }
  }

  /** Returns the revision of what was collected. */
  private static long collect(Engine engine, LeaseHolders point) throws IOException {
    try (EngineView view = engine.view();
        Cursor rows = view.stored().from(ColumnFamily.LEASE_KEYS, ByteString.EMPTY)) {
      engine.leases().list().forEach(point::addLease);
      while (rows.next()) {
        ByteString row = rows.key();
        point.addKey(row.substring(Long.BYTES), new LeaseId(row.asReadOnlyByteBuffer().getLong()));
      }
      return view.revision();
    }
  }

  private static LeaseHolderChanges encode(HolderChanges changes) {
    LeaseHolderChanges.Builder encoded = LeaseHolderChanges.newBuilder().setCount(changes.count());
    for (HolderChanges.Change change : changes.listed()) {
      encoded
          .addListedBuilder()
          .setKey(change.key())
          .setKind(LeaseHolderChanges.Kind.valueOf(change.kind().name()));
    }
    return encoded.build();
  }
}
