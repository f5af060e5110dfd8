package io.lodestone.backup.deletions;

import io.lodestone.api.FailureText;
import io.lodestone.api.KeyRange;
import io.lodestone.backup.AgentListener;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.DeletionPolicy;
import io.lodestone.backup.metrics.Notice;
import io.lodestone.backup.notify.Notifier;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeclineTracker;
import io.lodestone.repository.deletions.DeletionHistory;
import io.lodestone.repository.deletions.DeletionHistory.Alarm;
import io.lodestone.repository.deletions.DeletionJudge;
import io.lodestone.repository.deletions.DeletionReports;
import io.lodestone.repository.deletions.MassDeletion;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Notices a mass deletion in the changes that a backup captures, marks the revision before it, and
 * tells people how to bring the keys back. That revision comes from the stored log, as it does for
 * a restore. The backup's thread only counts; the rest happens on a thread of the alarm.
 * Thread-safe.
 */
public final class DeletionAlarm implements AgentListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionAlarm.class);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  private final String name;
  private final DeletionPolicy policy;
  private final Repository repository;
  private final Notifier notifier;
  private final Clock clock;
  private final DeclineTracker tracker;
  private final DeletionJudge judge;
  private final ScheduledExecutorService thread;
  private volatile Optional<Lineage> lineage = Optional.empty();
  private volatile long durable;

  /** What waits for its revision to be stored. Confined to the alarm's thread. */
  private final List<Found> unmarked = new ArrayList<>();

  private Optional<Lineage> hasRule = Optional.empty();

  /**
   * @param told whether people know of it already, since the repository was slow
   */
  private record Found(MassDeletion deletion, Lineage lineage, Instant at, boolean told) {}

  /**
   * Starts to look. The caller keeps the cluster and the repository open until it is closed.
   *
   * @param policy that of {@code settings}
   */
  public DeletionAlarm(
      ClusterSettings settings,
      DeletionPolicy policy,
      EtcdConnection cluster,
      Repository repository,
      Notifier notifier,
      Clock clock) {
    this.name = settings.name();
    this.policy = policy;
    this.repository = repository;
    this.notifier = notifier;
    this.clock = clock;
    this.tracker = new DeclineTracker(policy.rule());
    this.judge =
        new DeletionJudge(
            new ClusterKeyFacts(
                cluster, settings.prefix().map(KeyRange::prefix).orElseGet(cluster::keyspace)),
            policy.rule());
    this.thread =
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("agent-" + name + "-deletions"));
    PeriodicTasks.withFixedDelay(thread, LOOK_EVERY, this::look);
  }

  @Override
  public void writing(Lineage written, long revision) {
    lineage = Optional.of(written);
    durable = revision;
    tracker.clear();
    tracker.complete(revision);
  }

  @Override
  public void diverged(Lineage next) {
    lineage = Optional.of(next);
    durable = 0;
    tracker.clear();
  }

  @Override
  public void changed(RevisionRecord row) {
    tracker.changed(row, clock.instant());
  }

  @Override
  public void complete(long revision) {
    tracker.complete(revision);
  }

  @Override
  public void durable(long revision, Instant at, long waitingBytes) {
    durable = revision;
  }

  private void look() {
    try {
      judge
          .examine(tracker, clock.instant())
          .ifPresent(
              found ->
                  unmarked.add(new Found(found, lineage.orElseThrow(), clock.instant(), false)));
    } catch (RuntimeException e) {
      if (!thread.isShutdown()) {
        LOG.atWarn()
            .addKeyValue("cluster", name)
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot examine deletions now");
      }
    }
    List<Found> waiting = List.copyOf(unmarked);
    unmarked.clear();
    waiting.forEach(found -> report(found).ifPresent(unmarked::add));
    recordRule();
  }

  /** Lets readers of the backup judge deletions by this agent's thresholds. */
  private void recordRule() {
    Optional<Lineage> written = lineage;
    if (written.isEmpty() || written.equals(hasRule)) {
      return;
    }
    try {
      new DeletionReports(repository, written.get()).setRule(policy.rule());
      hasRule = written;
    } catch (IOException | RuntimeException e) {
      // The agent itself reports a repository that fails, and the next look tries again.
      LOG.atDebug().setCause(e).log("cannot record the rule for mass deletions");
    }
  }

  /**
   * Returns the deletion if it must wait for the repository. People are told even if that is slow.
   */
  private Optional<Found> report(Found found) {
    boolean mayBeStored =
        found.deletion().revision() <= durable || !lineage.equals(Optional.of(found.lineage()));
    Optional<Alarm> start = mayBeStored ? findStart(found) : Optional.empty();
    if (start.isPresent()) {
      tell(found, mark(found, start.get()), start);
      return Optional.empty();
    }
    if (found.at().plus(DeclineTracker.PAUSE).isAfter(clock.instant())) {
      return Optional.of(found);
    }
    tell(found, "the backup does not show yet where the deletion began", start);
    return Optional.of(new Found(found.deletion(), found.lineage(), found.at(), true))
        .filter(later -> !mayBeStored);
  }

  private Optional<Alarm> findStart(Found found) {
    try {
      return DeletionHistory.locate(repository, found.lineage(), found.deletion(), policy.rule());
    } catch (IOException | RuntimeException e) {
      LOG.atLevel(thread.isShutdown() ? Level.DEBUG : Level.WARN)
          .addKeyValue("cluster", name)
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot find where a deletion began");
    }
    return Optional.empty();
  }

  private void tell(Found found, String point, Optional<Alarm> start) {
    if (found.told()) {
      return;
    }
    List<String> parts = new ArrayList<>(List.of(found.deletion().describe(), point));
    start.ifPresent(known -> parts.addAll(known.own().doubts()));
    String text = String.join("; ", parts);
    String command = found.deletion().command(name, found.lineage(), start);
    LOG.atWarn()
        .addKeyValue("cluster", name)
        .addKeyValue("deletion", text)
        .addKeyValue("undo", command)
        .log("detected a mass deletion");
    notifier.notice(Notice.MASS_DELETION, text, Optional.of(command));
  }

  private String mark(Found found, Alarm start) {
    long revision = start.widest().before();
    Instant until = found.at().plus(policy.keep()).truncatedTo(ChronoUnit.SECONDS);
    try {
      new Marks(repository.log(found.lineage()))
          .set(new Mark(revision, clock.instant(), Optional.of(until)));
      OptionalWrites.tryWrite(
          "the deletion",
          LOG::warn,
          () ->
              new DeletionReports(repository, found.lineage())
                  .add(found.deletion().toIncident(start)));
      return "revision " + revision + ", from before the deletion, is kept until " + until;
    } catch (IOException | RuntimeException e) {
      return "revision "
          + revision
          + ", from before the deletion, could not be marked: "
          + e.getMessage();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
