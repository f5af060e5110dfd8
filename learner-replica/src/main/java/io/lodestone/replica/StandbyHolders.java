package io.lodestone.replica;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.leasepb.Lease;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.replicapb.LeaseHolderChanges;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Cursor;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.revisions.leases.LeaseEndings;
import io.lodestone.revisions.leases.LeaseHolders;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a standby's leased keys with those at the end of its backup, to tell which leases a
 * promotion ends. Remembers the last report, since people ask for the status often. Thread-safe.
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

  /** Returns empty, and logs why, if the backup cannot be read within {@code budget}. */
  Optional<LeaseHolderChanges> compare(Duration budget) throws InterruptedException {
    Range now = new Range(copy.engine().revision(), copy.lineage(), upstream.repositoryRevision());
    Optional<Result> known = last.filter(result -> result.range().equals(now));
    if (known.isPresent()) {
      return Optional.of(encode(known.get().changes()));
    }
    long deadline = System.nanoTime() + budget.toNanos();
    try (LeaseHolders point = collect();
        RevisionStream later =
            after(now.revision(), () -> Duration.ofNanos(deadline - System.nanoTime()));
        LeaseEndings endings = point.endChanged(later)) {
      last = endings.changes().map(found -> new Result(now, found));
      return endings.changes().map(StandbyHolders::encode);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      logUnknown(e);
      return Optional.empty();
    }
  }

  /**
   * Reads the later backup, however long that takes. Ends all leases if it cannot be read, or is
   * silent for {@code patience}. The caller closes the result.
   */
  LeaseEndings endChanged(Duration patience) throws IOException, InterruptedException {
    try (LeaseHolders point = collect()) {
      try (RevisionStream later = after(copy.engine().revision(), () -> patience)) {
        return point.endChanged(later);
      } catch (IOException | UncheckedIOException | LodestoneException e) {
        logUnknown(e);
        return point.endAll();
      }
    }
  }

  /** Does not read the backup. The caller closes the result. */
  LeaseEndings endAll() throws IOException {
    try (LeaseHolders point = collect()) {
      return point.endAll();
    }
  }

  private static void logUnknown(Exception failure) {
    LOG.atWarn()
        .addKeyValue("reason", FailureText.of(Throwables.getRootCause(failure)))
        .log("cannot check which leased keys changed their holder");
  }

  private RevisionStream after(long revision, Supplier<Duration> patience) {
    return AbandonableStream.start(
        () -> {
          RepositorySource lineage = newest.open().withoutDetours();
          return lineage.revision() > revision
              ? Optional.of(lineage.openFromStateAt(revision))
              : Optional.empty();
        },
        patience);
  }

  private LeaseHolders collect() throws IOException {
    LeaseHolders point = new LeaseHolders(copy.spool(), LeaseRules.DEFAULT, this::existingAmong);
    try (EngineView view = copy.engine().view();
        Cursor leases = view.stored().from(ColumnFamily.LEASE, ByteString.EMPTY);
        Cursor keys = view.stored().from(ColumnFamily.LEASE_KEYS, ByteString.EMPTY)) {
      while (leases.next()) {
        Lease lease = Lease.parseFrom(leases.value());
        point.addLease(new LeaseState(new LeaseId(lease.getID()), lease.getTTL(), 0));
      }
      while (keys.next()) {
        point.addKey(find(view, keys.key().substring(Long.BYTES)).orElseThrow());
      }
      return point;
    } catch (IOException | RuntimeException e) {
      point.close();
      throw e;
    }
  }

  private Set<ByteString> existingAmong(Set<ByteString> keys) {
    try (EngineView view = copy.engine().view()) {
      return keys.stream().filter(key -> find(view, key).isPresent()).collect(Collectors.toSet());
    }
  }

  private static Optional<KeyValue> find(EngineView view, ByteString key) {
    return view.range(RangeRequest.newBuilder().setKey(key).build()).getKvsList().stream()
        .findFirst();
  }

  static LeaseHolderChanges encode(HolderChanges changes) {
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
