package io.lodestone.mvcc.direct;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.concurrent.Threads;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.log.LogEntry;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.rocks.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the requests of a cluster with one member, which needs no Raft. Requests that arrive
 * while a write is being synced are written together next. A request is answered when its change is
 * on disk, visible, and reported to the engine's listeners. Answers come on the writer thread,
 * which must not be blocked.
 *
 * <p>Thread-safe. The queue of requests is bounded. If it is full, a request fails with
 * TOO_MANY_REQUESTS. While the disk is full, requests fail with DISK_FULL, and may have been
 * stored; the writer checks for free space twice a second. If the engine fails otherwise, all
 * waiting and later requests fail.
 */
public final class SingleMemberWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SingleMemberWriter.class);
  private static final int LONGEST_QUEUE = 8192;
  private static final int LARGEST_BATCH = 512;
  private static final int LARGEST_BATCH_BYTES = 4 << 20;
  private static final long POLL_FREE_SPACE_MILLIS = 500;

  private final Engine engine;
  private final Durability durability;
  private final BlockingQueue<Proposal> queue = new ArrayBlockingQueue<>(LONGEST_QUEUE);
  private final long term;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final Thread writer =
      Threads.named("apply", Threads.reportingFailure(this::run, failure::complete));
  private final AtomicBoolean hasRedoLog = new AtomicBoolean();
  private volatile boolean stopping;
  private volatile boolean stopped;

  /**
   * Gives entries a higher term than the engine has seen. Responds to a request once its change is
   * on disk.
   */
  public SingleMemberWriter(Engine engine) {
    this(engine, Durability.SYNCED);
  }

  /**
   * With {@link Durability#BY_LOG}, a crash loses the newest changes, although clients got a
   * response: there is no log that repeats them.
   */
  public SingleMemberWriter(Engine engine, Durability durability) {
    this.engine = engine;
    this.durability = durability;
    this.term = Math.max(1, engine.appliedTerm()) + 1;
  }

  public void start() {
    if (durability == Durability.SYNCED) {
      openRedoLog();
    }
    writer.start();
  }

  private void openRedoLog() {
    hasRedoLog.set(true);
    try {
      engine.openRedoLog();
    } catch (IOException e) {
      LOG.atWarn()
          .setCause(e)
          .log("cannot create the redo log; writes are just as safe, but slower");
    }
  }

  private void removeRedoLog() {
    try {
      engine.removeRedoLog();
    } catch (IOException e) {
      LOG.atWarn().setCause(e).log("cannot remove the redo log; the next start will remove it");
    }
  }

  /** The term of the entries of this run. */
  public long term() {
    return term;
  }

  /**
   * The result of applying the request. Fails with TOO_MANY_REQUESTS if the queue is full, with
   * DISK_FULL if the disk is, and with STOPPED after the end.
   */
  public CompletableFuture<ApplyResult> propose(InternalRaftRequest request) {
    return offer(new Proposal(request, List.of(), new CompletableFuture<>()));
  }

  /**
   * Changes the cluster's members; completes without a response, and fails like {@link #propose}.
   */
  public CompletableFuture<ApplyResult> changeMembers(List<MemberChange> changes) {
    return offer(
        new Proposal(
            InternalRaftRequest.getDefaultInstance(),
            List.copyOf(changes),
            new CompletableFuture<>()));
  }

  /**
   * Completes if the engine fails for a reason other than a full disk. The writer cannot continue
   * then.
   */
  public CompletableFuture<Throwable> failure() {
    return failure.copy();
  }

  private CompletableFuture<ApplyResult> offer(Proposal proposal) {
    CompletableFuture<ApplyResult> answer = proposal.answer();
    if (stopping) {
      answer.completeExceptionally(new StoreException(ErrorCode.STOPPED));
    } else if (engine.diskFull()) {
      answer.completeExceptionally(new StoreException(ErrorCode.DISK_FULL));
    } else if (!queue.offer(proposal)) {
      answer.completeExceptionally(new StoreException(ErrorCode.TOO_MANY_REQUESTS));
    } else if (stopped) {
      failWaiting(ErrorCode.STOPPED);
    }
    return answer;
  }

  private void run() {
    try {
      while (!stopping) {
        commit(nextBatch());
        if (engine.diskFull()) {
          awaitFreeSpace();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.atError().setCause(e).log("cannot write; the store no longer accepts proposals");
      failure.complete(e);
    } finally {
      stopping = true;
      stopped = true;
      failWaiting(ErrorCode.STOPPED);
    }
  }

  /** Writes the applied state again until that succeeds. */
  private void awaitFreeSpace() throws IOException, InterruptedException {
    LOG.atError()
        .addKeyValue("hint", "free up space on the data directory's disk; writes then resume")
        .log("the disk is full; writes are refused, reads continue");
    while (engine.diskFull()) {
      failWaiting(ErrorCode.DISK_FULL);
      Thread.sleep(POLL_FREE_SPACE_MILLIS);
      try {
        engine.apply(List.of(), durability);
      } catch (DiskFullException e) {
        LOG.atDebug().setCause(e).log("the disk is still full");
      }
    }
    LOG.atInfo().log("the disk has space again; writes continue");
  }

  private List<Proposal> nextBatch() throws InterruptedException {
    List<Proposal> batch = new ArrayList<>();
    Proposal next = queue.take();
    long bytes = 0;
    while (next != null) {
      batch.add(next);
      bytes += next.request().getSerializedSize();
      boolean full = batch.size() >= LARGEST_BATCH || bytes >= LARGEST_BATCH_BYTES;
      next = full ? null : queue.poll();
    }
    return batch;
  }

  private void commit(List<Proposal> batch) throws IOException {
    try {
      int from = 0;
      while (from < batch.size()) {
        int to = endOfRun(batch, from);
        commitRun(batch.subList(from, to));
        from = to;
      }
    } catch (DiskFullException e) {
      batch.forEach(proposal -> fail(proposal, ErrorCode.DISK_FULL));
    } catch (IOException | RuntimeException | Error e) {
      batch.forEach(proposal -> proposal.answer().completeExceptionally(failure(e)));
      throw e;
    }
  }

  /**
   * Finds the proposals that are written together. A change of members is written alone, requests
   * together.
   */
  private static int endOfRun(List<Proposal> batch, int from) {
    int to = from + 1;
    while (!batch.get(from).changesMembers()
        && to < batch.size()
        && !batch.get(to).changesMembers()) {
      to++;
    }
    return to;
  }

  private void commitRun(List<Proposal> run) throws IOException {
    Proposal first = run.get(0);
    if (first.changesMembers()) {
      long index = engine.appliedIndex() + 1;
      engine.changeMembers(index, term, first.changes(), durability);
      first.answer().complete(ApplyResult.before(engine.revision()));
      return;
    }
    List<ApplyResult> results = engine.apply(entries(run), durability);
    raiseAlarm(results);
    for (int i = 0; i < run.size(); i++) {
      run.get(i).answer().complete(results.get(i));
    }
  }

  private List<LogEntry> entries(List<Proposal> run) {
    long index = engine.appliedIndex();
    List<LogEntry> entries = new ArrayList<>(run.size());
    for (Proposal proposal : run) {
      entries.add(new LogEntry(++index, term, proposal.request()));
    }
    return entries;
  }

  /** Raises the alarm before the client gets the quota error, as in etcd. */
  private void raiseAlarm(List<ApplyResult> results) throws IOException {
    for (ApplyResult applied : results) {
      Optional<InternalRaftRequest> alarm = engine.alarmAfter(applied);
      if (alarm.isPresent()) {
        LogEntry entry = new LogEntry(engine.appliedIndex() + 1, term, alarm.get());
        engine.apply(List.of(entry), durability);
      }
    }
  }

  private static StoreException failure(Throwable cause) {
    return new StoreException(
        ErrorCode.STOPPED, ErrorCode.STOPPED.text(), "see the server's log", cause);
  }

  private void failWaiting(ErrorCode reason) {
    Proposal waiting = queue.poll();
    while (waiting != null) {
      fail(waiting, reason);
      waiting = queue.poll();
    }
  }

  /** Fails a proposal; has no effect if that has its result already. */
  private static void fail(Proposal proposal, ErrorCode reason) {
    proposal.answer().completeExceptionally(new StoreException(reason));
  }

  /**
   * Finishes the write that is in progress, and fails the waiting proposals. Leaves the engine
   * open.
   */
  @Override
  public void close() {
    stopping = true;
    writer.interrupt();
    try {
      writer.join();
      if (hasRedoLog.getAndSet(false)) {
        removeRedoLog();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * A queued request, or queued changes of the cluster's members, with the future of the result.
   *
   * @param changes empty for a request
   */
  private record Proposal(
      InternalRaftRequest request,
      List<MemberChange> changes,
      CompletableFuture<ApplyResult> answer) {
    boolean changesMembers() {
      return !changes.isEmpty();
    }
  }
}
