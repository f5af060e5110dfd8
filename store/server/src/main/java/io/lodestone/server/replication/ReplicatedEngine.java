package io.lodestone.server.replication;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.log.LogEntry;
import io.lodestone.mvcc.members.MemberChange;
import io.lodestone.mvcc.rocks.DiskFullException;
import io.lodestone.raft.ReplicatedState;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the engine of a cluster member to the Raft log, as the replicated state machine. If the
 * member takes over a snapshot of the leader's state, {@link #install} replaces the engine. Users
 * of {@link #engine} are notified before the old engine is closed.
 *
 * <p>The engine's writes need not be synced, because the Raft log has the commands. While the disk
 * is full, applying commands waits for free space.
 */
public final class ReplicatedEngine implements ReplicatedState<ApplyResult>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedEngine.class);
  private static final long POLL_FREE_SPACE_MILLIS = 500;

  private final Path directory;
  private final EngineOptions options;
  private final Users users;
  private volatile Engine engine;

  /** The users of the engine. The methods are called on the thread that applies. */
  public interface Users {
    /** Stops the use of the engine before this returns, because another engine will replace it. */
    void leave();

    /** Provides the engine to use from now on. */
    void enter(Engine next) throws IOException;

    /** Proposes an alarm that the engine requests, since it has to go through the log. */
    void alarm(InternalRaftRequest alarm);
  }

  /**
   * Opens the engine in {@code directory}, and completes or reverts an interrupted {@link
   * #install}. {@code users} are notified of later engines, not of this one.
   */
  public ReplicatedEngine(Path directory, EngineOptions options, Users users) throws IOException {
    this.directory = directory;
    this.options = options;
    this.users = users;
    if (!Files.exists(directory) && Files.exists(replaced())) {
      Files.move(replaced(), directory);
    }
    DurableFiles.deleteTree(replaced());
    this.engine = Engine.open(directory, options);
  }

  /** Takes over an engine that is open already in {@code directory}. This object closes it. */
  public ReplicatedEngine(Path directory, EngineOptions options, Users users, Engine running) {
    this.directory = directory;
    this.options = options;
    this.users = users;
    this.engine = running;
  }

  /** The path of the old engine while another one replaces it. */
  private Path replaced() {
    return directory.resolveSibling(directory.getFileName() + ".replaced");
  }

  /** The present engine. Callers must not keep it. */
  public Engine engine() {
    return engine;
  }

  @Override
  public long appliedIndex() {
    return engine.appliedIndex();
  }

  @Override
  public long partsApplied() {
    return engine.partsApplied();
  }

  @Override
  public List<ApplyResult> apply(
      long index, long term, List<ByteBuffer> commands, IntPredicate awaited) throws IOException {
    List<ApplyResult> results = new ArrayList<>(commands.size());
    List<LogEntry> run = new ArrayList<>();
    long next = index;
    for (ByteBuffer encoded : commands) {
      ClusterCommand command = ClusterCommand.decoded(encoded);
      boolean isAwaited = awaited.test((int) (next - index));
      if (command instanceof ClusterCommand.Request plain) {
        run.add(new LogEntry(next, term, plain.request(), isAwaited));
      } else if (command instanceof ClusterCommand.OfLeader own && own.term() == term) {
        run.add(new LogEntry(next, term, own.request(), isAwaited));
      } else {
        applyRun(run, results);
        results.add(applyAlone(next, term, command));
      }
      next++;
    }
    applyRun(run, results);
    results.forEach(result -> engine.alarmAfter(result).ifPresent(users::alarm));
    return results;
  }

  /** Writes the requests in {@code run} together, and clears {@code run}. */
  private void applyRun(List<LogEntry> run, List<ApplyResult> results) throws IOException {
    if (!run.isEmpty()) {
      List<LogEntry> entries = List.copyOf(run);
      onceSpaceIsFree(() -> results.addAll(engine.apply(entries, Durability.BY_LOG)));
      run.clear();
    }
  }

  /**
   * Applies a command that is no request to the engine: a change of members, or a command without
   * effect.
   */
  private ApplyResult applyAlone(long index, long term, ClusterCommand command) throws IOException {
    MembershipRules changes = new MembershipRules(engine.members());
    if (command instanceof ClusterCommand.Add add) {
      return change(index, term, () -> changes.add(add.member()));
    }
    if (command instanceof ClusterCommand.Update update) {
      return change(index, term, () -> changes.update(update.member()));
    }
    if (command instanceof ClusterCommand.Promote promote) {
      return change(index, term, () -> changes.promote(promote.id()));
    }
    if (command instanceof ClusterCommand.Remove remove) {
      return change(index, term, () -> changes.remove(remove.id()));
    }
    return change(
        index,
        term,
        () -> {
          throw new StoreException(ErrorCode.NOT_LEADER);
        });
  }

  private ApplyResult change(long index, long term, Supplier<MemberChange> change)
      throws IOException {
    try {
      List<MemberChange> changes = List.of(change.get());
      onceSpaceIsFree(() -> engine.changeMembers(index, term, changes, Durability.BY_LOG));
      return ApplyResult.done(engine.revision(), InternalRaftRequest.getDefaultInstance());
    } catch (StoreException refusal) {
      onceSpaceIsFree(() -> engine.changeMembers(index, term, List.of(), Durability.BY_LOG));
      return ApplyResult.refused(engine.revision(), refusal);
    }
  }

  /** A write to the engine. */
  @FunctionalInterface
  private interface Write {
    void run() throws IOException;
  }

  private void onceSpaceIsFree(Write write) throws IOException {
    while (true) {
      try {
        write.run();
        return;
      } catch (DiskFullException e) {
        LOG.atError()
            .addKeyValue(
                "hint", "free up space on the data directory's disk; the member then resumes")
            .log("the disk is full; this member applies nothing until there is space");
        rest();
      }
    }
  }

  private static void rest() throws InterruptedIOException {
    try {
      Thread.sleep(POLL_FREE_SPACE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped while waiting for free disk space");
    }
  }

  @Override
  public void sync() throws IOException {
    engine.apply(List.of(), Durability.SYNCED);
  }

  @Override
  public void checkpoint(Path into) throws IOException {
    engine.checkpoint(into);
  }

  @Override
  public void install(Path from) throws IOException {
    users.leave();
    engine.close();
    Files.move(directory, replaced());
    Files.move(from, directory);
    DurableFiles.syncDirectory(DurableFiles.parent(directory));
    DurableFiles.deleteTree(replaced());
    engine = Engine.open(directory, options);
    LOG.atInfo()
        .addKeyValue("revision", engine.revision())
        .log("replaced its own state with the leader's");
    users.enter(engine);
  }

  @Override
  public void close() {
    engine.close();
  }
}
