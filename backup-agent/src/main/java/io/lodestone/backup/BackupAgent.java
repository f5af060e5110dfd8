package io.lodestone.backup;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.DivergenceProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UserGrants;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.RepositoryWriter;
import io.lodestone.repository.ResumePosition;
import io.lodestone.repository.SourceHash;
import io.lodestone.repository.TakeoverTimeout;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamItem.SideState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up one cluster into one repository. The agent first stores a full snapshot (the base) if
 * the repository has none, and then every change after the last stored revision.
 *
 * <p>The agent keeps its progress only in the repository. So the next run continues from there,
 * however the last one ended. If the object store is unavailable, the agent retries, and continues
 * after the last entry of the backup log. The agent ends for good if its {@link StopCondition} is
 * met, if it is stopped, if another agent has taken over the repository, or if a failure needs a
 * person.
 *
 * <p>Confined to the thread that calls {@link #run}, except for {@link #stop}, {@link #requestBase}
 * and {@link #requestSynthesis}.
 */
public final class BackupAgent {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAgent.class);
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

  private final EtcdConnection connection;
  private final RevisionSource cluster;
  private final Optional<ByteString> prefix;
  private final Repository repository;
  private final WriterIdentity holder;
  private final TakeoverTimeout timeout;
  private final FlushPolicy policy;
  private final WriterSettings writing;
  private final AgentListener listener;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CoalescedRequest<Boolean> base = new CoalescedRequest<>();
  private final CoalescedRequest<Boolean> synthesis = new CoalescedRequest<>();
  private volatile Path synthesisDirectory = Path.of("");
  private volatile boolean doubted;
  private volatile boolean ended;

  /**
   * @param connection to the cluster that {@code cluster} describes; the caller closes it
   * @param holder names this agent to other agents
   * @param writing how the repository is written
   */
  public BackupAgent(
      EtcdConnection connection,
      RevisionSource cluster,
      Repository repository,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      FlushPolicy policy,
      WriterSettings writing,
      AgentListener listener) {
    this(
        connection,
        cluster,
        Optional.empty(),
        repository,
        holder,
        timeout,
        policy,
        writing,
        listener);
  }

  /**
   * Makes an agent that backs up only the keys below a prefix.
   *
   * @param prefix the prefix of all keys that {@code cluster} describes; empty for a complete
   *     cluster
   */
  public BackupAgent(
      EtcdConnection connection,
      RevisionSource cluster,
      Optional<ByteString> prefix,
      Repository repository,
      WriterIdentity holder,
      TakeoverTimeout timeout,
      FlushPolicy policy,
      WriterSettings writing,
      AgentListener listener) {
    this.connection = connection;
    this.cluster = cluster;
    this.prefix = prefix;
    this.repository = repository;
    this.holder = holder;
    this.timeout = timeout;
    this.policy = policy;
    this.writing = writing;
    this.listener = listener;
  }

  /**
   * Works until the goal is reached or {@link #stop} was called; then flushes all complete
   * revisions and returns. If the repository cannot be reached, tries again until it can. Interrupt
   * the thread only to give up at once: an interrupt closes the files that are being written.
   */
  public BackupReport run(StopCondition stopCondition) throws IOException, InterruptedException {
    BackupProgress progress = new BackupProgress(listener, this::baseTaken);
    Backoff backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
    while (true) {
      long durableBefore = progress.durable();
      try {
        runSession(stopCondition, progress);
        return progress.report();
      } catch (UnreachableStoreException e) {
        if (progress.durable() > durableBefore) {
          backoff.reset();
        }
        Duration pause = backoff.next();
        LOG.atWarn()
            .setCause(e)
            .addKeyValue("nextTryInSeconds", pause.toSeconds())
            .log("the repository cannot be reached");
        if (stopped.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
          return progress.report();
        }
      }
    }
  }

  /** Works like {@link #run}, but fails if the repository cannot be reached. */
  public BackupReport runOnce(StopCondition stopCondition)
      throws IOException, InterruptedException {
    BackupProgress progress = new BackupProgress(listener, this::baseTaken);
    try {
      runSession(stopCondition, progress);
      return progress.report();
    } finally {
      ended = true;
      refuseRequests();
    }
  }

  private void refuseRequests() {
    base.refuse(endedBefore());
    synthesis.refuse(endedBefore());
  }

  private static LodestoneException endedBefore() {
    return new LodestoneException(
        "the agent stopped writing before the base was durable",
        "see the agent's log for why it stopped; the next one that writes can take a base");
  }

  /** Makes {@link #run} end soon, from any thread. */
  public void stop() {
    stopped.countDown();
  }

  /**
   * Requests a new base from an agent that runs with {@link StopCondition#FOLLOW}, from any thread.
   * The future completes when the base is durable, and fails if {@link #runOnce} ends first.
   */
  public CompletableFuture<Boolean> requestBase() {
    return asked(base);
  }

  /**
   * Like {@link #requestBase}, but the new base is made from the previous one and the backup log
   * after it. The future completes when the base is durable: with false if there was nothing new to
   * include, exceptionally if {@link #runOnce} ends first. No changes are flushed meanwhile.
   *
   * @param spoolDirectory holds rows that do not fit into memory
   */
  public CompletableFuture<Boolean> requestSynthesis(Path spoolDirectory) {
    synthesisDirectory = spoolDirectory;
    return asked(synthesis);
  }

  private CompletableFuture<Boolean> asked(CoalescedRequest<Boolean> request) {
    CompletableFuture<Boolean> answer = request.ask();
    if (ended) {
      refuseRequests();
    }
    return answer;
  }

  private void baseTaken() {
    base.grant(true);
  }

  /**
   * Makes the agent check soon whether another agent has taken over the backup log. May be called
   * from any thread.
   */
  public void doubt() {
    doubted = true;
  }

  /** Work on the backup log other than appending changes. */
  private BackupSession.Chore chore(RepositoryWriter writer) {
    return new BackupSession.Chore(
        () -> doubted || synthesis.isAsked(),
        () -> {
          if (doubted) {
            doubted = false;
            writer.checkNotFenced();
            listener.confirmedAsWriter();
          }
          if (synthesis.isAsked()) {
            synthesis.grant(writer.synthesizeBase(synthesisDirectory));
          }
        });
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  private void runSession(StopCondition stopCondition, BackupProgress progress)
      throws IOException, InterruptedException {
    long target = stopCondition == StopCondition.CATCH_UP ? head() : Long.MAX_VALUE;
    try (RepositoryWriter writer = openWriter();
        SourceHashScheduler hashScheduler = testimonies(writer.lineage())) {
      Optional<ResumePosition.End> end = writer.resumeFrom().end();
      long revision = end.map(ResumePosition.End::revision).orElse(0L);
      LOG.atInfo()
          .addKeyValue("lineage", writer.lineage())
          .addKeyValue("revision", revision)
          .log("appending to the log");
      progress.resume(writer.lineage(), revision);
      BackupSession session;
      try (RevisionStream stream = open(stopCondition, end, writer.lineage())) {
        session = session(stream, writer, progress, hashScheduler);
        (end.isEmpty() ? session.awaitBase() : session).run(stopCondition, target);
      }
      while (isBaseDue(session, stopCondition) && !isStopped()) {
        try (RevisionStream stream = cluster.openAtBase(Reason.REQUESTED)) {
          session = session(stream, writer, progress, hashScheduler).awaitBase();
          session.run(stopCondition, target);
        }
      }
      if (stopCondition != StopCondition.FOLLOW && !isStopped()) {
        hashScheduler.finish();
      }
    }
  }

  private boolean isBaseDue(BackupSession before, StopCondition stopCondition) {
    if (before.needsBase()) {
      LOG.atWarn().log("the clock was set back, or was ahead before; taking a base");
    }
    return before.needsBase() || (base.isAsked() && stopCondition == StopCondition.FOLLOW);
  }

  private long head() {
    return prefix.isEmpty()
        ? connection.revision()
        : connection.revision(KeyRange.prefix(prefix.get()));
  }

  /**
   * Makes the scheduler for hash requests. With a prefix, it requests none, since etcd hashes only
   * the complete keyspace.
   */
  private SourceHashScheduler testimonies(Lineage lineage) throws IOException {
    SourceHashPolicy hashes = policy.hashes();
    SourceHashRecorder witness =
        new SourceHashRecorder(connection, repository, writing.clock(), hashes.maxBytes());
    Optional<Duration> interval = prefix.isEmpty() ? hashes.interval() : Optional.empty();
    Optional<SourceHash> last =
        interval.isPresent() ? repository.newestSourceHash(lineage) : Optional.empty();
    Optional<Duration> sinceLast =
        last.map(hash -> Duration.between(hash.at(), writing.clock().instant()));
    return new SourceHashScheduler(witness, interval, sinceLast);
  }

  private BackupSession session(
      RevisionStream stream,
      RepositoryWriter writer,
      BackupProgress progress,
      SourceHashScheduler hashScheduler) {
    return new BackupSession(
        stream,
        writer,
        policy,
        progress,
        hashScheduler,
        this::isStopped,
        base::isAsked,
        chore(writer));
  }

  private RevisionStream open(
      StopCondition stopCondition, Optional<ResumePosition.End> end, Lineage lineage)
      throws IOException, InterruptedException {
    if (end.isEmpty()) {
      return cluster.openAtBase(Reason.INITIAL);
    }
    if (prefix.isEmpty() && hasDiverged(lineage, end.get().revision())) {
      return cluster.openAtBase(Reason.DIVERGED);
    }
    if (stopCondition == StopCondition.BASE) {
      return cluster.openAtBase(Reason.REQUESTED);
    }
    return prefix.isEmpty() && UserGrants.haveChanged(connection, sideStateOfBase(lineage))
        ? cluster.openAtBase(Reason.AUTH_CHANGED)
        : cluster.openAfter(end.get().revision());
  }

  /** Whether the cluster has not made the log's last change. False if the log ends with a base. */
  private boolean hasDiverged(Lineage lineage, long revision) throws InterruptedException {
    Optional<RevisionRecord> last = Optional.empty();
    try (RevisionStream log = repository.source(lineage).openAfter(revision - 1)) {
      for (StreamItem item = log.next(); !ends(item, revision); item = log.next()) {
        last = item instanceof RevisionRecord change ? Optional.of(change) : last;
      }
    } catch (IOException | LodestoneException e) {
      // A damaged log must not keep the agent from taking the base that heals it.
      LOG.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("cannot compare the log's last change with the cluster");
      return false;
    }
    return last.filter(new DivergenceProbe(connection)::contradicts).isPresent();
  }

  private static boolean ends(StreamItem item, long revision) {
    return item instanceof Complete mark
        ? mark.revision() >= revision
        : item instanceof BaseStart || item instanceof StreamItem.End;
  }

  /**
   * Reads users and roles from the base. They were still the same when the last agent ended, since
   * an agent takes a new base after each change of them.
   */
  private List<SideState> sideStateOfBase(Lineage lineage)
      throws IOException, InterruptedException {
    List<SideState> known = new ArrayList<>();
    try (RevisionStream base = repository.source(lineage).openAtBase(Reason.INITIAL)) {
      StreamItem item = base.next();
      while (item instanceof BaseStart || item instanceof SideState) {
        if (item instanceof SideState state && !(state instanceof LeaseState)) {
          known.add(state);
        }
        item = base.next();
      }
    }
    return known;
  }

  /**
   * Opens the writer. If the previous agent ran on this machine and its process has ended, takes
   * over from it without waiting.
   */
  private RepositoryWriter openWriter() throws IOException {
    try {
      return openWriter(timeout);
    } catch (RepositoryHeldException e) {
      boolean sameHost = e.holder().host().equals(holder.host());
      if (!sameHost || ProcessHandle.of(e.holder().pid()).isPresent()) {
        throw e;
      }
      LOG.atInfo()
          .addKeyValue("holder", e.holder())
          .log("taking over from an agent whose process has ended");
      return openWriter(TakeoverTimeout.FORCED);
    }
  }

  private RepositoryWriter openWriter(TakeoverTimeout rule) throws IOException {
    return prefix.isEmpty()
        ? repository.openWriter(connection.clusterId(), holder, rule, writing)
        : repository.openWriter(connection.clusterId(), prefix.get(), holder, rule, writing);
  }

  /**
   * A request to another thread. If it is made several times before that thread carries it out, it
   * is carried out once, and every caller gets the result. Thread-safe.
   *
   * @param <T> the type of the result
   */
  private static final class CoalescedRequest<T> {
    private final AtomicReference<Optional<CompletableFuture<T>>> asked =
        new AtomicReference<>(Optional.empty());

    /** Returns a future that completes once the request is granted or refused. */
    CompletableFuture<T> ask() {
      return asked
          .updateAndGet(before -> before.or(() -> Optional.of(new CompletableFuture<>())))
          .orElseThrow();
    }

    boolean isAsked() {
      return asked.get().isPresent();
    }

    void grant(T result) {
      asked.getAndSet(Optional.empty()).ifPresent(waiting -> waiting.complete(result));
    }

    void refuse(RuntimeException reason) {
      asked.getAndSet(Optional.empty()).ifPresent(waiting -> waiting.completeExceptionally(reason));
    }
  }
}
