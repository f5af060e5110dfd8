package io.lodestone.repository.write;

import static com.google.common.base.Preconditions.checkState;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.FencedException;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.ChainLink;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.format.BaseHeaderFields;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.EntryHeader;
import io.lodestone.repository.format.EntryHeader.First;
import io.lodestone.repository.format.EntryHeader.Kind;
import io.lodestone.repository.format.LogState;
import io.lodestone.repository.format.OpenedObject;
import io.lodestone.repository.format.SealedObject;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.write.FencedLogWriter.Facts;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a continuous backup of one cluster. It is the only writer of one {@link Lineage}. Each
 * {@link #commit} stores the accepted items as entries of that lineage's backup log.
 *
 * <p>Large content is cut into parts, which are objects of their own. They are uploaded before the
 * commit, and readers ignore them until an entry lists them. The writer holds two parts in memory,
 * or as many as may be uploaded at a time. This does not grow with the size of a base or a
 * revision.
 *
 * <p>If the cluster has gone back to an earlier state, or has another history, the writer gets a
 * new base (the complete state of the cluster) with the reason {@link Reason#DIVERGED}. Then it
 * closes the present lineage. The base begins a new lineage, which is the next timeline of the
 * cluster.
 *
 * <p>From one base up to the next, recorded times never go back. If the agent's clock goes back,
 * the previous time is recorded again. So readers can find a time by binary search.
 *
 * <p>After a {@link FencedException} or a failure of {@link #accept}, close the writer and open
 * another one. After any other failure of {@link #commit}, {@code commit} may be called again.
 *
 * <p>Confined to one thread. Other threads send the parts and the heartbeats.
 */
public final class RepositoryWriter implements RevisionSink {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryWriter.class);

  /** The most bytes of one revision that wait in memory for its end. */
  private static final long LARGE_REVISION_BYTES = 4 << 20;

  /** The memory that a waiting item takes in addition to its value. */
  private static final int ITEM_BYTES = 150;

  private final ObjectStore store;
  private final ContentCipher cipher;
  private final WriterIdentity holder;
  private final WriterSettings settings;
  private final ScheduledExecutorService beats =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("repository-heartbeat"));
  private final PartUploader uploader;
  private final Heartbeat heartbeat;
  private final ResumePosition resumeFrom;
  private final StreamOrder order;
  private final LiveLeases leases;
  private final SecureRandom random = new SecureRandom();

  /** Writes the log of the lineage to which commits go. */
  private FencedLogWriter logWriter;

  private LogIndexWriter logIndex;

  /** The lineage to which accepted items belong, after all {@link #steps}. */
  private volatile Lineage lineage;

  private LogState state;
  private long nextSeq;

  private final Deque<CommitOperation> steps = new ArrayDeque<>();
  private Optional<BaseEntryBuilder> base = Optional.empty();

  /** The first rows of the base that is about to begin. */
  private Optional<EntryBuilder> ahead = Optional.empty();

  private Optional<EntryBuilder> segment = Optional.empty();
  private Optional<First> first = Optional.empty();

  /** The beginning of a revision, which waits for its end. */
  private final List<StreamItem> unfinished = new ArrayList<>();

  private long unfinishedBytes;

  /** Whether {@link #segment} has the beginning of a large revision, and nothing else. */
  private boolean inLargeRevision;

  /** The only draft that can still be published. */
  private Optional<BaseDraft> draft = Optional.empty();

  private final DraftLeases draftLeases = new DraftLeases();

  /**
   * The compact revision of the last published draft, which the stream may not have reported yet.
   */
  private long draftCompaction = Long.MIN_VALUE;

  private StoreRetry retry = StoreRetry.NEVER;
  private boolean broken;
  private boolean fenced;
  private boolean closed;

  private RepositoryWriter(
      WriterIdentity holder, WriterSettings settings, FencedLogWriter logWriter)
      throws IOException {
    this.store = logWriter.log().store();
    this.cipher = logWriter.log().cipher();
    this.holder = holder;
    this.settings = settings;
    this.logWriter = logWriter;
    this.logIndex = new LogIndexWriter(logWriter.log(), EntryBuilder.indexBytes());
    this.lineage = logWriter.lineage();
    this.state = logWriter.state();
    this.nextSeq = logWriter.nextSeq();
    this.leases = logWriter.loadLeases();
    this.order = order(logWriter);
    this.uploader = new PartUploader(store, settings.uploads());
    this.heartbeat = new Heartbeat(holder, settings.clock(), logWriter.place());
    this.resumeFrom =
        ResumePosition.of(logWriter.lineage(), logWriter.last(), logWriter.state(), leases);
  }

  private static StreamOrder order(FencedLogWriter logWriter) throws IOException {
    LogState state = logWriter.state();
    if (!state.hasBase()) {
      return StreamOrder.atBaseOfAny();
    }
    boolean part =
        logWriter
            .log()
            .header(state.baseSeq())
            .base()
            .flatMap(BaseHeaderFields::prefix)
            .isPresent();
    return part ? StreamOrder.afterInPart(state.revision()) : StreamOrder.after(state.revision());
  }

  /**
   * Takes over a lineage and starts the heartbeat. Fails with {@code RepositoryHeldException} while
   * another holder is alive.
   */
  static RepositoryWriter open(
      EntryLog log, WriterIdentity holder, TakeoverTimeout timeout, WriterSettings settings)
      throws IOException {
    FencedLogWriter logWriter = FencedLogWriter.claim(log, holder, timeout, settings.clock());
    RepositoryWriter writer = new RepositoryWriter(holder, settings, logWriter);
    writer.heartbeat.beat();
    writer.heartbeat.start(writer.beats, settings.heartbeatEvery());
    return writer;
  }

  /** The end of the log when this writer took it over. The stream has to continue there. */
  public ResumePosition resumeFrom() {
    return resumeFrom;
  }

  /** The end of the log, directly after a commit; empty if it has no base. */
  public Optional<ResumePosition.End> end() {
    return ResumePosition.of(logWriter.lineage(), logWriter.last(), logWriter.state(), leases)
        .end();
  }

  /** The lineage to which newly accepted items belong. */
  public Lineage lineage() {
    return lineage;
  }

  @Override
  public void accept(StreamItem item) throws IOException, InterruptedException {
    checkUsable();
    order.advance(item);
    boolean done = false;
    try {
      take(item);
      done = true;
    } finally {
      broken = !done;
    }
  }

  /**
   * Takes one of the first rows of a base before that base begins, directly after a commit. The
   * base must be the next item, must leave these rows out, and must not begin a new timeline.
   */
  public void acceptAhead(RevisionRecord row) throws IOException, InterruptedException {
    checkUsable();
    if (ahead.isEmpty()) {
      checkState(
          base.isEmpty() && segment.isEmpty() && steps.isEmpty(),
          "early rows must follow a commit");
      ahead = Optional.of(newEntry());
      ahead.get().reserveFirstPart();
    }
    broken = true;
    ahead.get().add(row);
    broken = false;
  }

  /** Drops the rows of {@link #acceptAhead}. */
  public void discardAhead() throws IOException {
    if (ahead.isPresent()) {
      awaitUploads();
      try (EntryBuilder wrong = ahead.get()) {
        ahead = Optional.empty();
        wrong.discard(store);
      } catch (RefusedStoreException e) {
        LOG.atDebug().setCause(e).log("unused parts stay until their base expires");
      }
    }
  }

  private void take(StreamItem item) throws IOException, InterruptedException {
    checkState(
        ahead.isEmpty() || (item instanceof BaseStart next && next.reason() != Reason.DIVERGED),
        "early rows are not followed by their base");
    if (item instanceof BaseStart start) {
      beginBase(start);
    } else if (item instanceof End) {
      return;
    } else if (base.isPresent()) {
      acceptBaseItem(base.get(), item);
    } else if (!(item instanceof Compaction late && late.scheduled() <= draftCompaction)) {
      acceptChange(item);
    }
  }

  private void requireOwnCluster(BaseStart start) {
    ClusterId cluster = new ClusterId(start.origin().clusterId());
    if (cluster.known() && Lineage.history(cluster, start.prefix()) != lineage.clusterId()) {
      throw new LodestoneException(
          String.format(
              Locale.ROOT, "the base comes from cluster %s, but is for %s", cluster, lineage),
          "open a writer for that cluster: each cluster has its own lineages");
    }
  }

  private void beginBase(BaseStart start) throws IOException, InterruptedException {
    requireOwnCluster(start);
    draft = Optional.empty();
    draftLeases.clear();
    draftCompaction = Long.MIN_VALUE;
    discardUnfinished();
    discardBase();
    finishSegment();
    if (start.reason() == Reason.DIVERGED && state.hasBase()) {
      beginTimeline();
    }
    leases.clear();
    base = Optional.of(new BaseEntryBuilder(start, ahead.orElseGet(this::newEntry)));
    ahead = Optional.empty();
  }

  /** Discards the base in progress, which another one replaces. */
  private void discardBase() throws IOException {
    if (base.isPresent()) {
      awaitUploads();
      try (EntryBuilder begun = base.get().entryBuilder()) {
        begun.discard(store);
      }
      base = Optional.empty();
    }
  }

  private void beginTimeline() {
    Lineage next = lineage.nextTimeline();
    steps.add(
        new CommitOperation.Finish(
            new Facts(
                Kind.END,
                state,
                leases.trail(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(next.toString()))));
    steps.add(new CommitOperation.Create(next));
    lineage = next;
    state = LogState.NOWHERE;
    nextSeq = 2;
  }

  private void acceptBaseItem(BaseEntryBuilder entry, StreamItem item)
      throws IOException, InterruptedException {
    leases.take(item);
    if (item instanceof Complete mark) {
      finishBase(entry, mark);
      return;
    }
    entry.add(item);
  }

  private void finishBase(BaseEntryBuilder finished, Complete mark)
      throws IOException, InterruptedException {
    if (mark.revision() < state.revision()) {
      throw new LodestoneException(
          "the cluster is at revision "
              + mark.revision()
              + ", but lineage "
              + lineage
              + " has reached "
              + state.revision()
              + ": the cluster went back",
          "take the base again with the reason DIVERGED, which begins a new timeline");
    }
    Compaction compaction = finished.compaction();
    long previousBase = state.baseSeq();
    state =
        new LogState(
            nextSeq, mark.revision(), mark.at(), compaction.scheduled(), compaction.finished());
    Facts facts =
        new Facts(
            Kind.BASE,
            state,
            leases.atBase(nextSeq),
            Optional.empty(),
            Optional.of(finished.facts(previousBase)),
            Optional.empty());
    base = Optional.empty();
    queue(finished.entryBuilder(), finished.finish(), facts);
  }

  /**
   * Items wait until their revision is complete, so that an entry never holds half of one. A large
   * revision begins a segment of its own instead, which is not finished before the revision is.
   */
  private void acceptChange(StreamItem item) throws IOException, InterruptedException {
    if (!(item instanceof Complete told)) {
      unfinished.add(item);
      unfinishedBytes += ITEM_BYTES + (item instanceof RevisionRecord row ? row.value().size() : 0);
      if (unfinishedBytes > LARGE_REVISION_BYTES) {
        takeBeginning();
      }
      return;
    }
    Complete mark = inOrder(told);
    unfinished.add(mark);
    if (segment.isEmpty()) {
      segment = Optional.of(newEntry());
      first = Optional.of(new First(mark.revision(), mark.at()));
    } else if (inLargeRevision) {
      first = Optional.of(new First(mark.revision(), mark.at()));
    }
    inLargeRevision = false;
    takeUnfinished();
  }

  private void takeBeginning() throws IOException, InterruptedException {
    if (!inLargeRevision) {
      finishSegment();
      segment = Optional.of(newEntry());
      inLargeRevision = true;
    }
    takeUnfinished();
  }

  private void takeUnfinished() throws IOException, InterruptedException {
    for (StreamItem item : unfinished) {
      acceptInSegment(segment.orElseThrow(), item);
    }
    unfinished.clear();
    unfinishedBytes = 0;
  }

  /** Discards the revision in progress, which will not be completed. */
  private void discardUnfinished() throws IOException {
    unfinished.clear();
    unfinishedBytes = 0;
    if (inLargeRevision) {
      inLargeRevision = false;
      awaitUploads();
      try (EntryBuilder begun = segment.orElseThrow()) {
        begun.discard(store);
      }
      segment = Optional.empty();
    }
  }

  /**
   * Corrects a time that is before the previous one. After a base, times never decrease, since
   * readers find a time by binary search.
   */
  private Complete inOrder(Complete mark) {
    return mark.at().isBefore(state.at()) ? new Complete(mark.revision(), state.at()) : mark;
  }

  private void acceptInSegment(EntryBuilder entry, StreamItem item)
      throws IOException, InterruptedException {
    leases.take(item);
    entry.add(item);
    if (item instanceof Complete mark) {
      state =
          new LogState(
              state.baseSeq(),
              mark.revision(),
              mark.at(),
              state.compactScheduled(),
              state.compactFinished());
    } else if (item instanceof LeaseState lease) {
      draftLeases.reported(lease.id());
    } else if (item instanceof LeaseGone gone
        && draft.filter(open -> !open.isClosed()).isPresent()) {
      draftLeases.goneDuringDraft(gone.id());
    } else if (item instanceof Compaction compaction) {
      state =
          new LogState(
              state.baseSeq(),
              state.revision(),
              state.at(),
              compaction.scheduled(),
              compaction.finished());
    }
  }

  private void finishSegment() throws IOException, InterruptedException {
    if (segment.isEmpty() || inLargeRevision) {
      return;
    }
    Facts facts =
        new Facts(
            Kind.SEGMENT,
            state,
            leases.atSegment(nextSeq),
            first,
            Optional.empty(),
            Optional.empty());
    EntryBuilder finished = segment.get();
    segment = Optional.empty();
    queue(finished, finished.finish(), facts);
  }

  private void queue(EntryBuilder entry, EntryBuilder.Content content, Facts facts) {
    steps.add(new CommitOperation.Append(entry, content, facts));
    nextSeq++;
  }

  private EntryBuilder newEntry() {
    String set = LineageObjectNames.set(nextSeq, random.nextLong());
    return new EntryBuilder(
        new LineageObjectNames(lineage.toString()),
        set,
        settings.withinHeapShare(),
        cipher,
        uploader);
  }

  @Override
  public long commit() throws IOException, InterruptedException {
    checkUsable();
    boolean sealed = false;
    try {
      finishSegment();
      sealed = true;
    } finally {
      broken = !sealed;
    }
    while (!steps.isEmpty()) {
      CommitOperation next = steps.element();
      // A claim that has failed cannot be repeated by the same writer.
      StoreRetry policy = next instanceof CommitOperation.Create ? StoreRetry.NEVER : retry;
      ChainLink previous = logWriter.last();
      unlessFenced(() -> policy.run(() -> perform(next)));
      steps.remove();
      if (next instanceof CommitOperation.Append append) {
        index(previous, append);
      }
    }
    draft.ifPresent(open -> open.logGrew(logEnd()));
    return logWriter.state().revision();
  }

  private void index(ChainLink previous, CommitOperation.Append appended) {
    if (appended.facts().kind() != Kind.SEGMENT) {
      logIndex.discard();
    } else if (appended.content().parts().isEmpty()) {
      logIndex.add(previous, logWriter.last(), appended.entry().inlineKeys());
    }
  }

  private BaseDraft.LogEnd logEnd() {
    return new BaseDraft.LogEnd(logWriter.last().seq(), logWriter.state());
  }

  /** Makes this writer repeat failed requests, so that its caller can keep the stream open. */
  public void retryWith(StoreRetry policy) {
    retry = policy;
    uploader.retryWith(policy);
  }

  /**
   * Begins a base that another thread uploads while this writer continues. Sends no request. A
   * later draft, or a base in the stream, makes it obsolete.
   *
   * @param bytesPerSecond the average upload rate; infinite for no limit
   */
  public BaseDraft beginDraft(double bytesPerSecond) {
    checkUsable();
    checkState(
        state.hasBase() && base.isEmpty() && steps.isEmpty(),
        "a draft must follow a commit of a log with a base");
    BaseSet set = new BaseSet(state.baseSeq(), logWriter.place().epoch(), random.nextLong());
    draft =
        Optional.of(
            new BaseDraft(logWriter.log().reopened(), set, logEnd(), settings, bytesPerSecond));
    draftLeases.beginDraft();
    return draft.get();
  }

  /** Whether {@link #publish} would take this filled draft after a commit. */
  public boolean canPublish(BaseDraft filled) {
    return draft.equals(Optional.of(filled))
        && !filled.isClosed()
        && !inLargeRevision
        && filled.isPassedBy(state);
  }

  /**
   * Completes a draft directly after a commit; the next commit appends it. If this fails, only the
   * draft is lost, and the writer can continue.
   */
  public void publish(BaseDraft filled) throws IOException, InterruptedException {
    checkUsable();
    checkState(
        canPublish(filled) && segment.isEmpty() && unfinished.isEmpty() && steps.isEmpty(),
        "the draft cannot follow the log's end");
    draft = Optional.empty();
    requireOwnCluster(filled.start());
    List<LeaseState> live =
        filled
            .snapshotLeases()

            // The log of a prefix reports no leases.
            .map(
                ofSnapshot ->
                    filled.start().prefix().isPresent()
                        ? ofSnapshot
                        : draftLeases.merge(leases.current(), ofSnapshot))
            .orElseGet(leases::current);
    CommitOperation.Append append = filled.finish(live);
    steps.add(append);
    state = append.facts().state();
    draftCompaction = state.compactScheduled();
    leases.clear();
    live.forEach(leases::take);
    leases.atBase(nextSeq++);
  }

  /**
   * Returns the leases that came from a published draft, and not from the stream. Pass them to
   * {@link io.lodestone.revisions.RevisionStream#trackLeases}, or the log may never record their
   * end.
   */
  public Set<LeaseId> unreportedLeases() {
    return draftLeases.unreported();
  }

  /** Fails with a {@link FencedException} if another writer has taken over. */
  public void checkNotFenced() throws IOException {
    checkUsable();
    unlessFenced(() -> retry.run(logWriter::checkNotFenced));
  }

  /** Appends to the log, and checks that no other writer has taken over. */
  private interface Turn {
    void take() throws IOException;
  }

  private void unlessFenced(Turn turn) throws IOException {
    try {
      turn.take();
    } catch (FencedException e) {
      fenced = true;
      beats.shutdownNow();
      throw e;
    }
  }

  /**
   * Appends a new base, computed from the newest one and the log after it, without requests to the
   * source. Commits the items that were accepted before. When this returns true, the new base was
   * read back, compared, and is durable; false if the newest base is as new as the log, or there is
   * none. Takes as long as reading all these data a few times; heartbeats continue meanwhile.
   *
   * @param spoolDirectory for rows that do not fit into memory
   */
  public boolean synthesizeBase(Path spoolDirectory) throws IOException, InterruptedException {
    if (!unfinished.isEmpty() || inLargeRevision || base.isPresent()) {
      throw new IllegalStateException("a revision or a base is half accepted");
    }
    commit();
    if (!state.hasBase()
        || logWriter.log().header(state.baseSeq()).state().revision() == state.revision()) {
      return false;
    }
    BaseSynthesis synthesis =
        new BaseSynthesis(logWriter.log(), state, logWriter.last().seq(), spoolDirectory);
    synthesis.emitTo(this::accept, leases.current());
    boolean proved = false;
    try {
      synthesis.prove(readBack());
      proved = true;
    } finally {
      broken = !proved;
    }
    commit();
    return true;
  }

  /** The base that waits for the next commit, as if it were appended already. */
  private OpenedObject<EntryHeader> readBack() throws IOException {
    CommitOperation.Append made = (CommitOperation.Append) steps.element();
    SealedObject object =
        logWriter.sealed(made.facts(), made.content().inline(), made.content().parts());
    String name = logWriter.names().entry(logWriter.nextSeq());
    return OpenedObject.entry(name, object.bytes().newInput(), cipher);
  }

  private void perform(CommitOperation step) throws IOException {
    if (step instanceof CommitOperation.Create create) {
      create(create.lineage());
    } else if (logWriter.isInDoubt()) {
      logWriter.settle();
    } else if (step instanceof CommitOperation.Append append) {
      logWriter.append(append.facts(), append.content().inline(), append.content().parts());
    } else if (step instanceof CommitOperation.Finish finish) {
      logWriter.append(finish.facts(), EntryBuilder.Content.NONE.inline(), List.of());
    }
    heartbeat.moveTo(logWriter.place());
  }

  private void create(Lineage next) throws IOException {
    broken = true;
    heartbeat.release();
    EntryLog log = new EntryLog(store, cipher, next);
    FencedLogWriter created =
        FencedLogWriter.claim(log, holder, TakeoverTimeout.WHEN_SILENT, settings.clock());
    if (created.last().seq() != 1) {
      throw new LodestoneException(
          "lineage " + next + " already exists: another agent has started it",
          "open the writer again; it continues that lineage if nobody holds it");
    }
    logWriter = created;
    logIndex = new LogIndexWriter(log, EntryBuilder.indexBytes());
    heartbeat.moveTo(logWriter.place());
    heartbeat.beat();
    broken = false;
  }

  private void checkUsable() {
    if (closed) {
      throw new IllegalStateException("this writer is closed");
    }
    if (broken || fenced) {
      throw new LodestoneException(
          "this writer of lineage " + lineage + " failed earlier and cannot continue",
          "close it and open another one; it continues after the last commit");
    }
  }

  /** Releases the lineage, and deletes parts that were stored for unfinished entries. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    beats.shutdownNow();
    uploader.close();
    try {
      discardUnwritten();
    } finally {
      if (!fenced) {
        heartbeat.release();
      }
    }
  }

  private void discardUnwritten() throws IOException {
    List<EntryBuilder> entries = new ArrayList<>();
    segment.ifPresent(entries::add);
    ahead.ifPresent(entries::add);
    base.map(BaseEntryBuilder::entryBuilder).ifPresent(entries::add);
    for (CommitOperation step : steps) {
      boolean mayExist = logWriter.isInDoubt() && step.equals(steps.peek());
      if (step instanceof CommitOperation.Append append && !mayExist) {
        entries.add(append.entry());
      }
    }
    awaitUploads();
    for (EntryBuilder entry : entries) {
      entry.close();
      entry.discard(store);
    }
  }

  private void awaitUploads() {
    try {
      uploader.await();
    } catch (IOException | LodestoneException e) {
      // A part that was not stored needs no deletion; the failure itself was or will be thrown.
      LOG.atDebug().setCause(e).log("a part of a discarded draft was not stored");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
