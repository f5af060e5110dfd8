package io.lodestone.mvcc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.auth.AuthRules;
import io.lodestone.auth.AuthStore;
import io.lodestone.mvcc.apply.AlarmTable;
import io.lodestone.mvcc.apply.Alarms;
import io.lodestone.mvcc.apply.Applier;
import io.lodestone.mvcc.apply.ApplyBatch;
import io.lodestone.mvcc.apply.NonKeyState;
import io.lodestone.mvcc.apply.PromotionApplier;
import io.lodestone.mvcc.apply.QuotaCheck;
import io.lodestone.mvcc.apply.ReplicatedChangeApplier;
import io.lodestone.mvcc.compaction.Compactor;
import io.lodestone.mvcc.compaction.Compactor.BetweenBatches;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.keyspace.AuthItems;
import io.lodestone.mvcc.keyspace.AuthKeys;
import io.lodestone.mvcc.keyspace.CompleteHistoryMarker;
import io.lodestone.mvcc.keyspace.EngineFormat;
import io.lodestone.mvcc.keyspace.IncompleteRevisionRollback;
import io.lodestone.mvcc.keyspace.RemainingCountCache;
import io.lodestone.mvcc.lease.LeaseTable;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.log.Change;
import io.lodestone.mvcc.log.LogEntry;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.members.MemberTable;
import io.lodestone.mvcc.rocks.DiskFullException;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.RocksView;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.revisions.leases.LeaseEndings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the entries of Raft's log and stores the resulting state in one directory: etcd's
 * keyspace with its history, leases, alarms and users.
 *
 * <p>One thread at a time calls {@link #apply}, in the order of the log. It is the only writer. Any
 * thread may read the state after the last apply, through an {@link EngineView}. An entry that is
 * applied again has no effect, since its index is stored together with its changes.
 *
 * <p>If the disk is full, {@link #apply} fails with a {@link DiskFullException} and may be tried
 * again. Some of the entries may have been stored then. After any other failure that is not one of
 * etcd's errors, the engine applies nothing more and has to be opened again. So members cannot
 * diverge.
 */
public final class Engine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  /** How long a compaction pauses between two batches. */
  private static final long REST_MILLIS = 1;

  private final RocksStore store;
  private final DatabaseSize size;
  private final ApplyBatch batch;
  private final Applier applier;
  private final ReplicatedChangeApplier following;
  private final EngineLeases leases;
  private final Compactor compactor;
  private final NonKeyState nonKeyState;
  private final long memberId;
  private final long maxResponseBytes;
  private final OpenViews openViews = new OpenViews();
  private final RemainingCountCache pageCounts = new RemainingCountCache();
  private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();

  /**
   * Held from the start of a write until its changes are visible, so a thread that waits for this
   * lock waits for a write.
   */
  private final ReentrantLock publishing = new ReentrantLock();

  private volatile EngineObserver observer = EngineObserver.NONE;
  private volatile ViewState current;
  private volatile boolean diskFull;
  private boolean broken;
  private boolean closed;

  private Engine(
      RocksStore store,
      EngineOptions options,
      LongSupplier nanoClock,
      BetweenBatches betweenBatches)
      throws IOException {
    AppliedState applied = AppliedState.read(store.latest());
    this.store = store;
    this.memberId = options.memberId();
    MemberTable members = new MemberTable();
    this.nonKeyState =
        new NonKeyState(
            new LeaseTable(nanoClock),
            new AlarmTable(),
            new AuthStore(options.bcryptCost(), () -> authRules(members)),
            members);
    nonKeyState.load(store.latest());
    this.size = new DatabaseSize(store, nonKeyState.leases()::size);
    this.batch = new ApplyBatch(store, applied, size, options.headCacheBytes());
    nonKeyState.auth().loaded(batch);
    this.applier =
        new Applier(
            batch,
            nonKeyState,
            new QuotaCheck(options.quotaBytes()),
            shortestTtlSeconds(options),
            options.maxResponseBytes());
    this.maxResponseBytes = options.maxResponseBytes();
    this.following = new ReplicatedChangeApplier(batch, nonKeyState.leases());
    this.compactor = new Compactor(store, size, betweenBatches, this::refresh, () -> observer);
    this.leases = new EngineLeases(nonKeyState.leases(), this);
    this.current = new ViewState(applied, store.view());
  }

  /** The rules by which the members of the cluster apply the same log; see {@link AuthRules}. */
  private static AuthRules authRules(MemberTable members) {
    boolean old =
        members.clusterVersion().filter(version -> version.startsWith("3.4.")).isPresent();
    return old ? AuthRules.ETCD_3_4 : AuthRules.ETCD_3_5;
  }

  private static long shortestTtlSeconds(EngineOptions options) {
    return options.minLeaseTtl().plusSeconds(1).minusNanos(1).toSeconds();
  }

  /**
   * Opens the store in {@code directory}, or makes an empty one. Fails with a hint if another
   * process has it open, and distinguishes files that are damaged, missing, or of a newer version.
   */
  public static Engine open(Path directory, EngineOptions options) throws IOException {
    return open(directory, options, System::nanoTime);
  }

  /** Opens the store with another clock for the leases, in nanoseconds. */
  public static Engine open(Path directory, EngineOptions options, LongSupplier nanoClock)
      throws IOException {
    return open(directory, options, nanoClock, () -> Thread.sleep(REST_MILLIS));
  }

  static Engine open(
      Path directory, EngineOptions options, LongSupplier nanoClock, BetweenBatches betweenBatches)
      throws IOException {
    RocksStore store = RocksStore.open(directory, RocksSettings.serving(options.cacheBytes()));
    try {
      EngineFormat.check(store, directory);
      CompleteHistoryMarker.clear(store);
      rollBackUnfinished(store);
      Engine engine = new Engine(store, options, nanoClock, betweenBatches);
      engine.compactor.start(engine.current.applied().compactRevision());
      return engine;
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Removes the beginning of an entry that was not complete when the process ended. */
  private static void rollBackUnfinished(RocksStore store) throws IOException {
    long revision = AppliedState.read(store.latest()).revision();
    long removed = IncompleteRevisionRollback.to(store, revision, store::write);
    if (removed > 0) {
      LOG.atInfo()
          .addKeyValue("revision", revision)
          .addKeyValue("rows", removed)
          .log("removed an incomplete change left by the last shutdown");
    }
  }

  /**
   * The state that is visible now; to be closed by the caller. Never blocks; fails with STOPPED
   * once the engine is closed.
   */
  public EngineView view() {
    ViewState state = current;
    while (!state.rows().retain()) {
      requireOpen();
      state = current;
    }
    return new EngineView(state, compactor, openViews, pageCounts, maxResponseBytes);
  }

  private void requireOpen() {
    if (closed) {
      throw new StoreException(ErrorCode.STOPPED);
    }
  }

  /**
   * Applies entries in order, as one write; when it returns they are visible, and durable as
   * requested. The results are in the order of the entries; an entry that had been applied before
   * has neither a response nor a refusal. Confined to the apply thread.
   */
  public List<ApplyResult> apply(List<LogEntry> entries, Durability durability) throws IOException {
    List<ApplyResult> results = new ArrayList<>(entries.size());
    applier.beginBatch();
    attempt(() -> entries.forEach(entry -> results.add(applyOnce(entry))), durability);
    return results;
  }

  private ApplyResult applyOnce(LogEntry entry) {
    boolean known = entry.index() <= batch.appliedState().appliedIndex();
    return known ? ApplyResult.before(batch.appliedState().revision()) : applyObserved(entry);
  }

  private ApplyResult applyObserved(LogEntry entry) {
    long began = System.nanoTime();
    ApplyResult applied = applier.apply(entry);
    long took = System.nanoTime() - began;
    observer.applied(entry.request(), applied, batch.takeCounts(), took);
    return applied;
  }

  /**
   * Applies a change of the cluster's configuration, which is an entry of its own in the log. Like
   * {@link #apply} in everything else.
   */
  public void changeMembers(
      long index, long term, List<MemberChange> changes, Durability durability) throws IOException {
    attempt(
        () -> {
          if (index > batch.appliedState().appliedIndex()) {
            applier.apply(index, term, changes);
          }
        },
        durability);
  }

  private void attempt(Runnable changes, Durability durability) throws IOException {
    requireComplete();
    broken = true;
    try {
      prepareBatch();
      changes.run();
      commit(durability);
    } catch (UncheckedIOException e) {
      throw takenBack(e.getCause());
    } catch (IOException e) {
      throw takenBack(e);
    }
    broken = false;
    diskFull = false;
  }

  private void prepareBatch() throws IOException {
    batch.repair();
    boolean needed = false;
    for (ChangeListener listener : listeners) {
      needed |= listener.needsPrevious();
    }
    batch.readPrevious(needed);
  }

  /**
   * After a full disk, resets everything in memory to the stored state. Changes of the failed
   * attempt that were stored nevertheless become visible, and are published, with the next attempt
   * that succeeds.
   */
  private IOException takenBack(IOException failure) {
    if (failure instanceof DiskFullException) {
      batch.rollBack();
      nonKeyState.load(store.latest());
      nonKeyState.auth().loaded(batch);
      diskFull = true;
      broken = false;
    }
    return failure;
  }

  /** Whether the last attempt to apply anything found the disk full. Thread-safe. */
  public boolean diskFull() {
    return diskFull;
  }

  /**
   * Applies changes from another store's stream, as one write: rows keep their revisions, versions
   * and leases. {@code items} are complete revisions, the first after {@link #revision}, and side
   * state between them; users and roles, if there are any, replace all previous ones, and everybody
   * has to log in again. An engine either follows another store or applies a log of its own. Like
   * {@link #apply} in everything else.
   */
  public void follow(List<StreamItem> items, Durability durability) throws IOException {
    attempt(() -> following.apply(items), durability);
    if (items.stream().anyMatch(AuthItems::isOne)) {
      AuthKeys.load(store.latest(), nonKeyState.auth());
      nonKeyState.auth().replaced();
    }
  }

  /**
   * Applies the beginning of a revision that is too large for memory. It is not visible before
   * {@link #follow} has applied the rest.
   */
  public void followBeginning(List<StreamItem> items) throws IOException {
    requireComplete();
    broken = true;
    try {
      prepareBatch();
      following.begin(items);
    } catch (UncheckedIOException e) {
      throw takenBack(e.getCause());
    }
    broken = false;
  }

  /**
   * Makes an engine that has followed another store the first member of a new cluster, durably; see
   * {@link PromotionApplier}. Does nothing if that was done before. Like {@link #apply} in
   * everything else.
   *
   * @param revision where the store continues. If that is above {@link #revision}, the history is
   *     compacted, and all watches end
   */
  public void promote(long revision) throws IOException {
    promote(revision, applier -> applier.apply(revision));
  }

  /**
   * Like {@link #promote(long)}, and ends these leases in the same write. Their keys take the next
   * revision, so {@code revision} must be above that to compact the history.
   */
  public void promote(long revision, LeaseEndings endings) throws IOException {
    promote(revision, applier -> applier.apply(revision, endings));
  }

  /**
   * Like {@link #promote(long)}, and deletes all leases and their keys in the same write. The keys
   * take the next revision, so {@code revision} must be above that to compact the history.
   */
  public void promoteWithoutLeases(long revision) throws IOException {
    promote(revision, applier -> applier.applyWithoutLeases(revision));
  }

  private void promote(long revision, Consumer<PromotionApplier> change) throws IOException {
    if (appliedTerm() > 0) {
      return;
    }
    boolean skips = revision > revision();
    attempt(() -> change.accept(new PromotionApplier(batch, nonKeyState)), Durability.SYNCED);
    if (skips) {
      listeners.forEach(listener -> listener.skipped(revision));
    }
  }

  /** Discards what {@link #followBeginning} has accepted: the revision will not be completed. */
  public void discardPartialRevision() throws IOException {
    requireComplete();
    batch.rollBack();
    batch.repair();
  }

  /**
   * When this returns, all that was applied before is on disk, also with {@link Durability#BY_LOG}.
   * Thread-safe: applying continues meanwhile.
   */
  public void sync() throws IOException {
    store.sync();
  }

  /**
   * Makes {@link Durability#SYNCED} quicker, at the cost of a file of 2 MiB. Older builds refuse
   * the store until {@link #removeRedoLog}, or until it is opened again. Thread-safe.
   */
  public void openRedoLog() throws IOException {
    EngineFormat.openRedoLog(store);
  }

  /** Ends {@link #openRedoLog}. Thread-safe. */
  public void removeRedoLog() throws IOException {
    EngineFormat.removeRedoLog(store);
  }

  private void requireComplete() {
    if (broken) {
      throw new IllegalStateException("the engine has failed; close it and open it again");
    }
  }

  private void commit(Durability durability) throws IOException {
    long began = System.nanoTime();
    long wrote;
    publishing.lock();
    try {
      batch.write(durability == Durability.SYNCED);
      wrote = System.nanoTime();
      show(batch.appliedState(), store.view());
    } finally {
      publishing.unlock();
    }
    observer.written(durability, wrote - began, System.nanoTime() - began);
    notifyWatchers();
  }

  @GuardedBy("publishing")
  private void show(AppliedState applied, RocksView rows) {
    ViewState before = current;
    current = new ViewState(applied, rows);
    before.rows().release();
  }

  /**
   * Releases rows that were removed; the visible state stays the same. Does nothing while an entry
   * is partly written, since the next view will release them.
   */
  private void refresh() {
    publishing.lock();
    try {
      RocksView rows = store.view();
      if (batch.partlyWritten()) {
        rows.release();
      } else {
        show(current.applied(), rows);
      }
    } finally {
      publishing.unlock();
    }
  }

  private void notifyWatchers() {
    batch.takeCompactions().forEach(compactor::accept);
    long revision = batch.appliedState().revision();
    Optional<List<Change>> changes = batch.takeChanges();
    if (changes.isEmpty()) {
      listeners.forEach(listener -> listener.skipped(revision));
    } else if (!changes.get().isEmpty()) {
      listeners.forEach(listener -> listener.changed(revision, changes.get()));
    }
  }

  /**
   * A number that grows while one entry that changes very many keys is being applied. Thread-safe.
   */
  public long partsApplied() {
    return batch.partsWritten();
  }

  /** The main revision that is visible now. */
  public long revision() {
    return current.applied().revision();
  }

  /** The index of the last entry in the visible state; 0 for none. */
  public long appliedIndex() {
    return current.applied().appliedIndex();
  }

  public long appliedTerm() {
    return current.applied().appliedTerm();
  }

  /** Adds a listener. Must be called before the first apply. */
  public void listen(ChangeListener listener) {
    listeners.add(listener);
  }

  /** Reports to {@code counting} from now on, and to no other observer. */
  public void observe(EngineObserver counting) {
    observer = counting;
  }

  public Leases leases() {
    return leases;
  }

  public Alarms alarms() {
    return nonKeyState.alarms();
  }

  /** The members of the cluster, as far as the log or an import has named them. Thread-safe. */
  public MemberTable members() {
    return nonKeyState.members();
  }

  /**
   * The alarm to propose if the request exceeded the quota; empty if it did not, or if the alarm is
   * raised already.
   */
  public Optional<InternalRaftRequest> alarmAfter(ApplyResult applied) {
    boolean met =
        applied.refusal().filter(refusal -> refusal.code() == ErrorCode.NO_SPACE).isPresent();
    if (!met || alarms().noSpace()) {
      return Optional.empty();
    }
    AlarmRequest.Builder alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmAction.ACTIVATE)
            .setMemberID(memberId)
            .setAlarm(AlarmType.NOSPACE);
    return Optional.of(InternalRaftRequest.newBuilder().setAlarm(alarm).build());
  }

  /**
   * Users, roles and permissions; its view is thread-safe, everything else is for the apply thread
   * only.
   */
  public AuthStore auth() {
    return nonKeyState.auth();
  }

  /** Completes once the rows that a compaction at {@code revision} supersedes are removed. */
  public CompletableFuture<Void> whenCompacted(long revision) {
    return compactor.whenDone(revision);
  }

  /** The hashes of the last compactions since the start, the newest first. */
  public List<HashKv> compactionHashes() {
    return compactor.remembered();
  }

  /** The size that the store has as a database of etcd, in bytes: Status.dbSize. */
  public long sizeBytes() {
    return size.allocatedBytes();
  }

  /** The part of {@link #sizeBytes} that contains data: Status.dbSizeInUse. */
  public long sizeInUseBytes() {
    return size.inUseBytes();
  }

  /** Bytes that were written to the engine's log since it was opened. */
  public long loggedBytes() {
    return store.loggedBytes();
  }

  /** The number of open views. */
  public long openViews() {
    return openViews.count();
  }

  /**
   * Copies the store as it is at some moment of the call into the directory {@code into}, which
   * must not exist and can then be opened by an engine. May be called while entries are applied,
   * but waits for an entry that changes very many keys.
   */
  public void checkpoint(Path into) throws IOException {
    batch.runBetweenEntries(() -> store.checkpoint(into));
  }

  /** Gives space back to the file system; takes long, but does not stop reads or writes. */
  public void defragment() throws IOException {
    store.flush();
    store.rewrite();
    size.defragment();
  }

  /**
   * Fails, and leaves the engine open, if a view is open. The message says where that was opened.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    openViews.requireNone();
    closed = true;
    compactor.close();
    current.rows().release();
    store.close();
  }
}
