package io.lodestone.repository.write;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.BaseHeaderFields.SideCounts;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.FrameStatistics;
import io.lodestone.repository.format.LeaseCheckpointRef;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.lookup.SelectedRows;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.revisions.BrokenStreamException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.AlarmState;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.RoleState;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.revisions.StreamItem.UserState;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A base that is uploaded while the log continues.
 *
 * <p>A base is a list of rows in order of revision. So a snapshot at revision 100, followed by the
 * log's rows 101 to 130, is a base at revision 130. The draft uploads the snapshot, adds rows from
 * the log until it has caught up, and becomes an ordinary BASE at the log's end. Its first part,
 * with the leases, is uploaded last. Readers see nothing before that entry exists, so a crash
 * leaves only orphans, which the next draft deletes.
 *
 * <p>One thread uses it at a time: any thread fills it, the writer's thread publishes it, and any
 * thread closes it. Close a writer's draft before filling its next one.
 */
@NullMarked
public final class BaseDraft implements AutoCloseable {
  /** If the cluster writes faster than the draft catches up, the log has to wait for the rest. */
  private static final int CATCH_UP_ROUNDS = 8;

  private static final int PART_ATTEMPTS = 5;

  /** The durable end of a log. */
  record LogEnd(long seq, LogState state) {}

  private final EntryLog log;
  private final BaseSet set;
  private final LogEnd begunAt;
  private final PacedStore store;
  private final PartUploader uploader;
  private final EntryBuilder rows;
  private final StreamOrder order = StreamOrder.atBaseOfAny();
  private final List<LeaseState> leases = new ArrayList<>();
  private final List<SideState> otherState = new ArrayList<>();

  private volatile LogEnd logEnd;
  private volatile boolean closed;
  private Optional<BaseStart> start = Optional.empty();
  private Compaction compaction = Compaction.NEVER;

  /** The draft has all rows up to this revision, and needs none of the entries up to this seq. */
  private long revision;

  private long seq;
  private boolean synthesized;
  private boolean filled;
  private boolean published;

  BaseDraft(EntryLog log, BaseSet set, LogEnd end, WriterSettings settings, double bytesPerSecond) {
    this.log = log;
    this.set = set;
    this.begunAt = end;
    this.logEnd = end;
    this.seq = end.seq();
    this.store = new PacedStore(log.store(), bytesPerSecond);
    this.uploader = new PartUploader(store, settings.uploads());
    this.rows =
        new EntryBuilder(log.names(), set.id(), settings.withinHeapShare(), log.cipher(), uploader);
    rows.reserveFirstPart();
    uploader.retryWith(BaseDraft::awaitRetry);
  }

  /** A short outage should not cost the parts that are stored already. */
  private static boolean awaitRetry(Exception failure, int attempt) throws InterruptedException {
    if (attempt >= PART_ATTEMPTS || !(failure instanceof UnreachableStoreException)) {
      return false;
    }
    TimeUnit.SECONDS.sleep(attempt);
    return true;
  }

  /**
   * Uploads the base with which {@code snapshot} begins. It must have been taken after this draft
   * began.
   */
  public void fill(RevisionStream snapshot) throws IOException, InterruptedException {
    deleteOrphans();
    StreamItem item;
    do {
      item = snapshot.next();
      accept(item);
    } while (!(item instanceof Complete));
    if (revision < begunAt.state().revision()) {
      throw new LodestoneException(
          "the snapshot is at revision "
              + revision
              + ", but the backup had reached "
              + begunAt.state().revision()
              + " before",
          "check whether a member lags behind the others");
    }
    rows.flush();
    catchUp();
  }

  /**
   * Computes the base from the newest one and the log after it, uploads it, and compares what it
   * reads back. Returns false if the newest base is as new as the log.
   *
   * @param spoolDirectory for rows that do not fit into memory
   */
  public boolean synthesize(Path spoolDirectory) throws IOException, InterruptedException {
    EntryHeader old = log.header(set.previousBaseSeq());
    if (old.state().revision() == begunAt.state().revision()) {
      return false;
    }
    deleteOrphans();
    synthesized = true;
    BaseSynthesis synthesis =
        new BaseSynthesis(log, begunAt.state(), begunAt.seq(), spoolDirectory);
    synthesis.emitTo(this::accept, List.of());
    synthesis.prove(asEntry(old, rows.flush()));
    catchUp();
    return true;
  }

  /** Wraps content in an entry that exists only in memory, so that it can be read back. */
  private OpenedObject<EntryHeader> asEntry(EntryHeader old, EntryBuilder.Content content)
      throws IOException {
    EntryHeader header =
        new EntryHeader(
            Kind.BASE,
            old.lineage(),
            old.epoch(),
            old.seq(),
            old.previous(),
            begunAt.state(),
            FrameStatistics.of(content.inline()),
            content.parts(),
            old.leases(),
            Optional.empty(),
            old.base(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    SealedObject sealed = SealedObject.entry(log.cipher(), header, content.inline());
    return OpenedObject.entry(
        log.names().parts() + set.id(), sealed.bytes().newInput(), log.cipher());
  }

  /**
   * Deletes earlier attempts at this base. Those of a later epoch belong to a writer that has taken
   * over.
   */
  private void deleteOrphans() throws IOException {
    String directory = BaseSet.directory(log.names());
    Iterator<StoredObject> listed =
        store.list(directory, LineageObjectNames.upperBound(directory, set.previousBaseSeq() - 1));
    try {
      while (listed.hasNext()) {
        String name = listed.next().name();
        if (BaseSet.of(name)
            .filter(
                other ->
                    other.previousBaseSeq() == set.previousBaseSeq()
                        && other.epoch() <= set.epoch())
            .isPresent()) {
          store.delete(name);
        }
      }
    } catch (RefusedStoreException e) {
      // A writer may lack the right to delete. Orphans are harmless, and expire with this base.
    }
  }

  private void accept(StreamItem item) throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    order.advance(item);
    if (item instanceof RevisionRecord) {
      rows.add(item);
    } else if (item instanceof BaseStart first) {
      if (start.isPresent()) {
        throw new BrokenStreamException("a second base begins within a snapshot");
      }
      start = Optional.of(first);
    } else if (item instanceof Complete mark) {
      revision = mark.revision();
    } else if (item instanceof Compaction compacted) {
      compaction = compacted;
    } else if (item instanceof LeaseState lease) {
      leases.add(lease);
    } else if (item instanceof SideState state) {
      otherState.add(state);
    }
  }

  /** Leaves little for the writer's thread. A rate limit could keep the draft behind for ever. */
  private void catchUp() throws IOException, InterruptedException {
    store.lift();
    for (int round = 0; round < CATCH_UP_ROUNDS && logEnd.seq() > seq; round++) {
      rollForward(logEnd);
      rows.flush();
    }
    uploader.retryWith(StoreRetry.NEVER);
    filled = true;
  }

  /** Adds the log's rows. The check of their order fails if a revision is missing. */
  private void rollForward(LogEnd end) throws IOException, InterruptedException {
    long last = end.state().revision();
    if (last > revision) {
      try (SelectedRows later =
          new SelectedRows(
              log, new SelectedRows.Query(Optional.empty(), seq + 1, end.seq(), revision, last))) {
        for (Optional<RevisionRecord> row = later.nextRow();
            row.isPresent();
            row = later.nextRow()) {
          if (row.get().main() > revision) {
            order.advance(new Complete(revision, end.state().at()));
            revision = row.get().main();
          }
          accept(row.get());
        }
      }
      accept(new Complete(last, end.state().at()));
    }
    seq = end.seq();
  }

  /** Called by the writer after each commit, whichever thread has the draft. */
  void logGrew(LogEnd end) {
    logEnd = end;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Whether a log in this state has passed the snapshot. A later time shows that the cluster still
   * had the log's history after the snapshot was taken. The watch of a prefix cannot show that.
   */
  boolean isPassedBy(LogState state) {
    return filled
        && state.revision() >= revision
        && (synthesized
            || start().prefix().isPresent()
            || state.at().isAfter(start().capturedAt()));
  }

  BaseStart start() {
    return start.orElseThrow();
  }

  /** Empty for a synthesized base. */
  Optional<List<LeaseState>> snapshotLeases() {
    return synthesized ? Optional.empty() : Optional.of(leases);
  }

  /**
   * Uploads the rest, and returns the entry that follows the log's end. The writer owns the parts
   * from then on.
   */
  CommitOperation.Append finish(List<LeaseState> live) throws IOException, InterruptedException {
    rollForward(logEnd);
    EntryBuilder.Content content =
        rows.finishAfter(Stream.concat(live.stream(), otherState.stream()).toList());
    LogState end = logEnd.state();
    long entry = logEnd.seq() + 1;
    BaseStart first =
        synthesized
            ? new BaseStart(start().origin(), end.at(), start().reason(), start().prefix())
            : start();
    SideCounts counts =
        new SideCounts(
            live.size(),
            count(UserState.class),
            count(RoleState.class),
            count(AlarmState.class),
            count(MemberState.class));
    published = true;
    return new CommitOperation.Append(
        rows,
        content,
        new FencedLogWriter.Facts(
            Kind.BASE,
            new LogState(
                entry,
                end.revision(),
                end.at(),
                Math.max(compaction.scheduled(), end.compactScheduled()),
                compaction.finished()),
            new LeaseCheckpointRef(entry, List.of()),
            Optional.empty(),
            Optional.of(BaseHeaderFields.of(first, set.previousBaseSeq(), counts)),
            Optional.empty()));
  }

  private long count(Class<? extends SideState> kind) {
    return otherState.stream().filter(kind::isInstance).count();
  }

  /** Deletes the parts, unless the draft was published. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    store.lift();
    uploader.close();
    if (published) {
      return;
    }
    try (rows) {
      uploader.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      rows.discard(store);
    }
  }
}
