package io.lodestone.backup.daemon;

import com.google.common.base.Stopwatch;
import io.lodestone.api.BuildInfo;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.NotifySettings;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.files.AgentReport;
import io.lodestone.repository.files.AgentReport.Setting;
import io.lodestone.repository.files.AgentReport.State;
import io.lodestone.repository.files.AgentReports;
import io.lodestone.repository.format.Encryption;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.LocalAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a worker's {@link AgentReport} when its state, cluster or key changes, and otherwise every
 * few minutes. It has a thread of its own, so the backup never waits for it.
 */
@NullMarked
final class AgentReporter {
  private static final Logger LOG = LoggerFactory.getLogger(AgentReporter.class);
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final Duration LAST_REPORT_TIMEOUT = Duration.ofSeconds(2);

  /** What must be reported at once if it changes. */
  private record News(long history, State state, Optional<Long> keyId) {}

  private final ClusterWorker worker;
  private final ClusterSettings plan;
  private final ClusterMetrics metrics;
  private final Instant started;
  private final Clock clock;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("agent-reports"));

  // Confined to that thread.
  private final Stopwatch sinceAttempt = Stopwatch.createStarted();
  private Duration pause = Duration.ZERO;
  private Optional<News> attempted = Optional.empty();
  private Optional<String> member = Optional.empty();

  AgentReporter(ClusterWorker worker, ClusterMetrics metrics, Instant started, Clock clock) {
    this.worker = worker;
    this.plan = worker.plan();
    this.metrics = metrics;
    this.started = started;
    this.clock = clock;
  }

  void start() {
    PeriodicTasks.withFixedDelay(thread, TICK, () -> state().ifPresent(this::reportIfDue));
  }

  /** Reports that the worker has stopped. Does not wait long for a repository that hangs. */
  void stop() throws InterruptedException {
    thread.execute(() -> reportIfDue(State.STOPPED));
    thread.shutdown();
    if (!thread.awaitTermination(LAST_REPORT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
      thread.shutdownNow();
    }
  }

  private Optional<State> state() {
    return switch (metrics.state()) {
      case STARTING -> Optional.empty();
      case WRITING -> Optional.of(State.WRITING);
      case STANDBY -> Optional.of(State.STANDBY);
      case FAILING -> Optional.of(State.FAILING);
    };
  }

  private void reportIfDue(State state) {
    Optional<Long> keyId = plan.repository().cipher().newest().map(Encryption::keyId);
    Optional<News> news = worker.history().map(history -> new News(history, state, keyId));
    if (news.isEmpty() || (news.equals(attempted) && sinceAttempt.elapsed().compareTo(pause) < 0)) {
      return;
    }
    attempted = news;
    sinceAttempt.reset().start();
    pause = RETRY;
    try (ObjectStore store = plan.repository().open()) {
      // An empty folder may be a disk that is not mounted.
      if (Repository.exists(store)) {
        new AgentReports(store, plan.repository().cipher(), news.get().history())
            .write(report(state, keyId));
        pause = AgentReports.INTERVAL;
      }
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot store the report; the worker reports the repository");
    }
  }

  private AgentReport report(State state, Optional<Long> keyId) {
    if (state == State.WRITING || state == State.STANDBY) {
      findMember();
    }
    return new AgentReport(
        ThisHost.name(),
        member,
        BuildInfo.current(),
        started,
        keyId,
        sharedSettings(),
        state,
        Optional.of(metrics.reason()).filter(any -> state == State.FAILING),
        clock.instant());
  }

  private void findMember() {
    try (EtcdConnection cluster = EtcdConnection.open(worker.source())) {
      member =
          cluster.memberList().stream()
              .filter(one -> one.getPeerURLsList().stream().anyMatch(AgentReporter::isLocal))
              .map(one -> one.getName())
              .findFirst();
    } catch (LodestoneException e) {
      LOG.atDebug().addKeyValue("reason", FailureText.reason(e)).log("cannot list the members");
    }
  }

  private static boolean isLocal(String url) {
    return LocalAddresses.include(url.replaceAll("^\\w+://|:\\d+$", ""));
  }

  /** Endpoints, certificates and paths are left out, since each machine may have its own. */
  private List<Setting> sharedSettings() {
    NotifySettings notify = plan.notifications();
    return List.of(
        new Setting("keep", plan.keep().map(RetentionPolicy::text).orElse("")),
        new Setting("schedules", new TreeMap<>(plan.schedules()).toString()),
        new Setting(
            "copy-to",
            plan.copyTo().map(copy -> RedactedAddresses.text(copy.address())).orElse("")),
        new Setting(
            "notify",
            List.of(
                    notify.webhook().isPresent(),
                    notify.slack().isPresent(),
                    notify.ping().isPresent(),
                    !notify.command().isEmpty())
                .toString()));
  }
}
