package io.lodestone.backup;

import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.MemberHealth;
import io.lodestone.repository.notes.MemberHealth.Trouble;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which voters are down or corrupt, for those who read only the repository. It reads the
 * last note once, and writes only if something has changed. It has its own thread, since it waits
 * for members that do not answer. Thread-safe.
 */
@NullMarked
final class MemberHealthRecorder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberHealthRecorder.class);
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  /** A member that merely restarts is back within a minute, and leaves no note. */
  private static final int POLLS_UNTIL_DOWN = 3;

  private record Silence(Instant since, int polls) {}

  private final EtcdConnection cluster;
  private final Repository repository;
  private final Clock clock;
  private final Supplier<Lineage> written;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("agent-member-health"));

  // Confined to the thread that polls.
  private final Map<Lineage, MemberHealth> recorded = new HashMap<>();
  private final Map<Long, Silence> silent = new HashMap<>();
  private boolean failing;

  /**
   * @param written the lineage that this process writes
   */
  MemberHealthRecorder(
      EtcdConnection cluster, Repository repository, Clock clock, Supplier<Lineage> written) {
    this.cluster = cluster;
    this.repository = repository;
    this.clock = clock;
    this.written = written;
  }

  void start() {
    PeriodicTasks.withFixedDelay(thread, INTERVAL, this::poll);
  }

  /** Asks every voter once. A failure is logged, since it must not stop a backup. */
  void poll() {
    try {
      if (!cluster.isKine()) {
        recordIfChanged(written.get(), Voters.survey(cluster));
      }
      failing = false;
    } catch (UnavailableException e) {
      // The agent itself reports a cluster that does not answer.
      LOG.atDebug().setCause(e).log("cannot ask the members how they are");
    } catch (IOException | RuntimeException e) {
      if (!failing && !thread.isShutdown()) {
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot record the members' health now");
      }
      failing = true;
    }
  }

  private void recordIfChanged(Lineage lineage, ClusterSurvey survey) throws IOException {
    LineageNotes notes = new RepositorySource(repository, lineage).notes();
    MemberHealth last = recorded.get(lineage);
    if (last == null) {
      last = MemberHealth.read(notes);
    }
    countSilence(survey);
    List<MemberHealth.Entry> troubled = new ArrayList<>();
    for (long id : new TreeSet<>(survey.voterIds())) {
      judge(id, survey, last).ifPresent(troubled::add);
    }
    MemberHealth now = new MemberHealth(troubled);
    // Closing interrupts a survey, whose members then only seem to be silent.
    if (!now.equals(last) && !thread.isShutdown()) {
      notes.append(MemberHealth.SERIES, now);
    }
    recorded.put(lineage, now);
  }

  /** An agent that reaches no majority directly may not be meant to, as behind a load balancer. */
  private void countSilence(ClusterSurvey survey) {
    silent.keySet().removeIf(id -> survey.reaches(id) || !survey.voterIds().contains(id));
    if (survey.reachesMajority()) {
      for (long id : survey.voterIds()) {
        if (!survey.reaches(id)) {
          Silence before = silent.getOrDefault(id, new Silence(clock.instant(), 0));
          silent.put(id, new Silence(before.since(), before.polls() + 1));
        }
      }
    }
  }

  private Optional<MemberHealth.Entry> judge(long id, ClusterSurvey survey, MemberHealth last) {
    if (survey.alarms().stream()
        .anyMatch(one -> one.getMemberID() == id && one.getAlarm() == AlarmType.CORRUPT)) {
      return find(last, id, Trouble.CORRUPT)
          .or(() -> Optional.of(entry(id, Trouble.CORRUPT, clock.instant())));
    }
    if (survey.reaches(id)) {
      return Optional.empty();
    }
    return find(last, id, Trouble.DOWN)
        .or(
            () ->
                Optional.ofNullable(silent.get(id))
                    .filter(silence -> silence.polls() >= POLLS_UNTIL_DOWN)
                    .map(silence -> entry(id, Trouble.DOWN, silence.since())));
  }

  private static MemberHealth.Entry entry(long id, Trouble trouble, Instant since) {
    return new MemberHealth.Entry(Long.toHexString(id), trouble, since);
  }

  private static Optional<MemberHealth.Entry> find(MemberHealth health, long id, Trouble trouble) {
    return health.troubled().stream()
        .filter(entry -> entry.id().equals(Long.toHexString(id)) && entry.trouble() == trouble)
        .findFirst();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
