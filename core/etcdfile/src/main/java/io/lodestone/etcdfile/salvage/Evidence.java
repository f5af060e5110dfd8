package io.lodestone.etcdfile.salvage;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.etcdfile.db.DamagedDatabase;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.replay.CommittedLogStream;
import io.lodestone.etcdfile.wal.MemberLog;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;

/** The witnesses of a salvage, and their rows. Confined to one thread. */
final class Evidence implements AutoCloseable {
  /** Bounds the memory. Beyond it, more revisions are reported as missing than are. */
  private static final int MOST_STRAY_RANGES = 100_000;

  private final Path scratch;
  private final FoundRows rows;
  private final List<Witness> witnesses = new ArrayList<>();
  private final RangeSet<Revision> inStrays = TreeRangeSet.create();
  private long newestRow = 1;

  Evidence(Path scratch) {
    this.scratch = scratch;
    this.rows = new FoundRows(scratch);
  }

  List<Witness> witnesses() {
    return List.copyOf(witnesses);
  }

  /** The newest revision of which anything is known. */
  long revision() {
    return Math.max(newestRow, witnesses.stream().mapToLong(Witness::revision).max().orElse(1));
  }

  /** Reads a database or a snapshot file. */
  Witness addDatabase(Path path, FoundRows.Trust trust) throws IOException {
    int number = nextNumber();
    try (DamagedDatabase database = DamagedDatabase.open(path)) {
      AtomicBoolean hasOverwrittenValues = new AtomicBoolean();
      Optional<DamagedDatabase.Tree> tree =
          database.readTree(
              (row, overwritten) -> {
                hasOverwrittenValues.compareAndSet(false, overwritten);
                add(row, number, trust, overwritten);
              });
      Witness witness = tree.map(Witness::of).orElse(Witness.NONE);
      if (!isWhole(witness)) {
        long newestStray = addStrays(database, number, trust);
        if (tree.filter(found -> found.searched() && newestStray > found.revision()).isPresent()) {
          witness = witness.withOutdatedTree();
        }
      } else if (hasOverwrittenValues.get()) {
        addOlderCopies(database, number, trust, witness.revision());
      }
      witnesses.set(number, witness);
      return witness;
    }
  }

  /** Returns the newest revision among them. */
  private long addStrays(DamagedDatabase database, int number, FoundRows.Trust trust)
      throws IOException {
    LongAccumulator newest = new LongAccumulator(Math::max, 0);
    database.readStrays(
        (row, overwritten) -> {
          newest.accumulate(row.main());
          add(row, number, trust.ofStrays(), overwritten);
        },
        intact -> {
          if (inStrays.asRanges().size() < MOST_STRAY_RANGES) {
            inStrays.addAll(intact);
          }
        });
    return newest.get();
  }

  /**
   * Freed pages may have values that a whole tree has lost. Newer rows in them were never
   * committed.
   */
  private void addOlderCopies(
      DamagedDatabase database, int number, FoundRows.Trust trust, long upTo) throws IOException {
    database.readStrays(
        (row, overwritten) -> {
          if (row.main() <= upTo) {
            add(row, number, trust.ofStrays(), overwritten);
          }
        },
        intact -> {});
  }

  static boolean isWhole(Witness witness) {
    return witness.hasEnd() && witness.intact().enclosesAll(Witness.between(2, witness.revision()));
  }

  /** Reads a stream that begins with a base. Returns the time of its last state. */
  Instant addBackup(RevisionStream stream) throws IOException, InterruptedException {
    Instant at = Instant.EPOCH;
    StreamOrder order = StreamOrder.atBase();
    Optional<Changes> changes = Optional.empty();
    for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
      order.advance(item);
      if (item instanceof Complete mark) {
        at = mark.at();
      }
      if (item instanceof BaseStart) {
        changes = Optional.of(new Changes(0));
      } else if (item instanceof Compaction compaction && order.inBase()) {
        changes.orElseThrow().compaction = compaction;
      } else {
        changes.orElseThrow().accept(item);
      }
    }
    changes.orElseThrow().finish(Optional.empty());
    return at;
  }

  /**
   * Applies the entries of a log up to {@code upTo} to a base, unless that is not exact. Returns
   * the result as a base for later entries.
   */
  Optional<Witness> addReplay(Witness base, MemberLog log, long upTo)
      throws IOException, InterruptedException {
    Witness.Applied applied = base.applied().orElseThrow();
    Path file = scratch.resolve("base.db");
    try (MergedState state = merge(base.revision(), doubt -> {});
        SnapshotFileSink sink = new SnapshotFileSink(file, StoreImportOptions.EXACT)) {
      if (!state.isExact()) {
        return Optional.empty();
      }
      state.writeTo(sink, base.compaction(), base.sideState().orElseThrow(), Instant.EPOCH);
      long unused = sink.commit();
    }
    try (EtcdDatabase database = EtcdDatabase.open(file);
        CommittedLogStream tail =
            CommittedLogStream.after(
                applied.index(), applied.clusterVersion(), database, log, upTo, scratch)) {
      Changes changes = new Changes(base.revision());
      Compaction compaction = base.compaction();
      ItemReader<StreamItem> items =
          ItemReader.concat(List.of(database.leases(), ItemReader.of(tail.finalSideState()), tail));
      for (Optional<StreamItem> item = items.next(); item.isPresent(); item = items.next()) {
        changes.accept(item.get());
        if (item.get() instanceof Compaction later) {
          compaction = later;
        }
      }
      return Optional.of(
          changes
              .finish(Optional.of(new Witness.Applied(upTo, tail.clusterVersion())))
              .withCompaction(compaction));
    } finally {
      Files.delete(file);
    }
  }

  MergedState merge(long revision, MergedState.Doubts doubts) throws IOException {
    return MergedState.at(revision, rows, witnesses(), inStrays, scratch, doubts);
  }

  private int nextNumber() {
    if (witnesses.size() == FoundRows.MOST_WITNESSES) {
      throw new LodestoneException(
          "a salvage accepts at most " + FoundRows.MOST_WITNESSES + " databases and logs",
          "use only the newest ones");
    }
    witnesses.add(Witness.NONE);
    return witnesses.size() - 1;
  }

  private void add(RevisionRecord row, int witness, FoundRows.Trust trust, boolean overwritten)
      throws IOException {
    newestRow = Math.max(newestRow, row.main());
    rows.add(row, witness, trust, overwritten);
  }

  /** Becomes the witness of a stream that has every row after a revision. */
  private final class Changes {
    private final int number = nextNumber();
    private final long after;
    private final Map<LeaseId, LeaseState> leases = new LinkedHashMap<>();
    private final List<SideState> others = new ArrayList<>();
    private Compaction compaction = Compaction.NEVER;
    private long revision;

    Changes(long after) {
      this.after = after;
      this.revision = after;
    }

    void accept(StreamItem item) throws IOException {
      if (item instanceof RevisionRecord row) {
        add(row, number, FoundRows.Trust.CHECKED, false);
      } else if (item instanceof Complete mark) {
        revision = mark.revision();
      } else if (item instanceof LeaseState lease) {
        leases.put(lease.id(), lease);
      } else if (item instanceof LeaseGone gone) {
        leases.remove(gone.id());
      } else if (item instanceof SideState state && !(state instanceof Compaction)) {
        others.add(state);
      }
    }

    Witness finish(Optional<Witness.Applied> applied) {
      List<SideState> all = Stream.concat(leases.values().stream(), others.stream()).toList();
      Witness witness =
          new Witness(
              Witness.between(after + 1, revision),
              compaction,
              revision,
              true,
              Optional.of(all),
              applied);
      witnesses.set(number, witness);
      return witness;
    }
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
