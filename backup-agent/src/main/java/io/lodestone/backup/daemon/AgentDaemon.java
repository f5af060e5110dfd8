package io.lodestone.backup.daemon;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.AgentConfig;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.metrics.AgentMetrics;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.StatusPages;
import io.lodestone.client.FollowOptions;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import io.lodestone.metrics.MetricsServer;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.restore.machine.Machine;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up many clusters. The daemon runs one {@link ClusterWorker} for each cluster, the schedules
 * of all clusters, and the port for metrics and health. Can reload its settings. Thread-safe.
 */
public final class AgentDaemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AgentDaemon.class);

  private static final Duration KEY_RETRY = Duration.ofSeconds(5);

  /** Each retry opens all keysets, which may call a key service. */
  private static final Duration FILE_RETRY = Duration.ofSeconds(15);

  private final AgentConfigFile file;
  private final Clock clock;
  private final Instant started;
  private final AgentMetrics metrics;
  private final Schedules schedules;
  private final MachineMonitor monitor;
  private final ScheduledExecutorService retries =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("agent-retries"));
  private final Object lock = new Object();

  /** The clusters that start once their key service answers. */
  @GuardedBy("lock")
  private final Set<String> awaitingKeys = new HashSet<>();

  @GuardedBy("lock")
  private final Map<String, ClusterWorker> workers = new TreeMap<>();

  @GuardedBy("lock")
  private final Map<ClusterWorker, AgentReporter> reporters = new HashMap<>();

  @GuardedBy("lock")
  private AgentConfig config;

  @GuardedBy("lock")
  private Optional<MetricsServer> port = Optional.empty();

  private AgentDaemon(
      AgentConfigFile file,
      AgentConfig config,
      Instant started,
      Clock clock,
      Schedules schedules,
      Machine machine) {
    this.file = file;
    this.config = config;
    this.started = started;
    this.clock = clock;
    this.metrics = new AgentMetrics(clock);
    this.schedules = schedules;
    this.monitor = new MachineMonitor(machine, file, metrics);
  }

  /**
   * Starts a daemon, which works until it is closed. A cluster whose settings have a mistake is
   * left out until that is gone, and the log says why. Fails if no cluster is left, if the rest of
   * the file has a mistake, or if the port cannot be opened. If a cluster or a repository cannot be
   * reached, its worker tries again later.
   */
  public static AgentDaemon start(AgentConfigFile file) {
    return start(
        file, Clock.systemUTC(), QuartzSchedules::start, Machine.local(), MachineMonitor.TICK);
  }

  /**
   * Starts a daemon with another clock, which gives every revision its time and decides what has
   * expired. The daemon closes {@code schedules}.
   */
  static AgentDaemon start(AgentConfigFile file, Clock clock, Schedules schedules) {
    return start(file, clock, () -> schedules, Machine.local(), MachineMonitor.TICK);
  }

  /** Starts a daemon that checks another machine's files, at another pace. */
  static AgentDaemon start(
      AgentConfigFile file,
      Clock clock,
      Supplier<Schedules> ticking,
      Machine machine,
      Duration machineTick) {
    Instant beforeReading = clock.instant();
    AgentConfigFile.Usable settings = file.readUsable();
    AgentDaemon daemon =
        new AgentDaemon(file, settings.config(), beforeReading, clock, ticking.get(), machine);
    boolean started = false;
    try {
      settings
          .refused()
          .ifPresent(e -> daemon.refuse(e, "skipping clusters with invalid settings"));
      daemon.begin();
      daemon.retryLeftOut(settings);
      daemon.monitor.start(machineTick);
      started = true;
      return daemon;
    } finally {
      if (!started) {
        daemon.close();
      }
    }
  }

  private void refuse(LodestoneException refused, String consequence) {
    metrics.misconfigured();
    LOG.atError()
        .addKeyValue("reason", refused.getMessage() + " " + onOneLine(refused.hint()))
        .log(consequence);
  }

  /** On a replaced machine, a cluster's secrets come back only with that cluster's recovery. */
  private void retryLeftOut(AgentConfigFile.Usable settings) {
    Map<String, String> reasons = settings.awaitingKeys();
    synchronized (lock) {
      awaitingKeys.addAll(reasons.keySet());
      reasons.forEach((name, reason) -> metrics.add(name).failed(reason));
    }
    if (!reasons.isEmpty()) {
      LOG.atWarn().addKeyValue("clusters", reasons.keySet()).log("waiting for the key service");
      PeriodicTasks.withFixedDelay(retries, KEY_RETRY, this::startLeftOut);
    } else if (settings.refused().isPresent()) {
      PeriodicTasks.withFixedDelay(retries, FILE_RETRY, this::startLeftOut);
    }
  }

  /** Changes of the clusters that run still wait for a reload. */
  private void startLeftOut() {
    AgentConfigFile.Usable settings;
    try {
      settings = file.readUsable();
    } catch (LodestoneException e) {
      refuse(e, "still leaving clusters out");
      return;
    }
    synchronized (lock) {
      for (ClusterSettings plan : settings.config().clusters()) {
        if (!retries.isShutdown() && !workers.containsKey(plan.name())) {
          config =
              new AgentConfig(
                  config.agentId(),
                  config.listen(),
                  config.spoolDirectory(),
                  Stream.concat(config.clusters().stream(), Stream.of(plan)).toList());
          if (awaitingKeys.remove(plan.name())) {
            metrics.remove(plan.name());
          }
          add(plan);
        }
      }
      if (settings.refused().isEmpty() && settings.awaitingKeys().isEmpty()) {
        retries.shutdown();
        metrics.configured();
      }
    }
  }

  @GuardedBy("lock")
  private void stopRetrying() {
    retries.shutdown();
    awaitingKeys.forEach(metrics::remove);
    awaitingKeys.clear();
  }

  private static String onOneLine(String text) {
    return text.lines().map(String::strip).collect(Collectors.joining("; "));
  }

  private void begin() {
    synchronized (lock) {
      port = config.listen().map(address -> StatusPages.serve(address, metrics));
      port.ifPresent(
          open ->
              LOG.atInfo()
                  .addKeyValue("port", open.address().getPort())
                  .log("serving /metrics and /health"));
      config.clusters().forEach(this::add);
    }
  }

  /** The address at which metrics and health are served, with the actual port. */
  public Optional<InetSocketAddress> statusAddress() {
    synchronized (lock) {
      return port.map(MetricsServer::address);
    }
  }

  /**
   * Reads the settings again. Restarts the clusters whose settings have changed, and no others.
   * Settings with a mistake are logged and change nothing.
   */
  public void reload() throws InterruptedException {
    AgentConfig next;
    try {
      next = file.read();
    } catch (RuntimeException e) {
      // Whatever failed, running backups continue.
      LodestoneException refused =
          e instanceof LodestoneException known
              ? known
              : new LodestoneException(
                  "the settings cannot be read: " + FailureText.reason(e),
                  "please report this as a bug",
                  e);
      refuse(refused, "the new settings are invalid; keeping the previous ones");
      return;
    }
    synchronized (lock) {
      apply(next);
    }
    metrics.configured();
    LOG.atInfo().addKeyValue("clusters", next.clusters().size()).log("reloaded the settings");
  }

  @GuardedBy("lock")
  private void apply(AgentConfig next) throws InterruptedException {
    stopRetrying();
    AgentConfig before = config;
    config = next;
    if (!next.listen().equals(before.listen())) {
      LOG.atWarn().log("'listen' has changed, which takes effect only after a restart");
    }
    boolean all =
        !next.agentId().equals(before.agentId())
            || !next.spoolDirectory().equals(before.spoolDirectory());
    List<ClusterSettings> same = new ArrayList<>(next.clusters());
    same.removeIf(plan -> all || !before.clusters().contains(plan));
    List<ClusterWorker> ending = new ArrayList<>(workers.values());
    ending.removeIf(
        worker -> same.stream().anyMatch(plan -> plan.name().equals(worker.plan().name())));
    end(ending);
    for (ClusterSettings plan : next.clusters()) {
      if (!same.contains(plan)) {
        add(plan);
      }
    }
  }

  @GuardedBy("lock")
  private void add(ClusterSettings plan) {
    plan.retention()
        .suspension()
        .ifPresent(
            found ->
                LOG.atError()
                    .addKeyValue("cluster", plan.name())
                    .addKeyValue("reason", found.text() + "; " + found.hint())
                    .log("the retention policy is suspended"));
    FollowOptions follow = FollowOptions.in(config.spoolDirectory());
    ClusterMetrics counted = metrics.add(plan.name());
    ClusterWorker worker =
        new ClusterWorker(
            plan,
            WriterIdentity.here(config.agentId()),
            follow,
            file.seenEntries(),
            counted,
            schedules,
            clock,
            this::followMove);
    workers.put(plan.name(), worker);
    worker.start();
    AgentReporter reporter = new AgentReporter(worker, counted, started, clock);
    reporters.put(worker, reporter);
    reporter.start();
  }

  private void followMove(ClusterWorker worker) throws InterruptedException {
    synchronized (lock) {
      if (workers.containsValue(worker)) {
        end(List.of(worker));
        add(worker.plan().moved());
      }
    }
  }

  @GuardedBy("lock")
  private void end(List<ClusterWorker> ending) throws InterruptedException {
    ending.forEach(ClusterWorker::stop);
    for (ClusterWorker worker : ending) {
      worker.join();
      reporters.remove(worker).stop();
      workers.remove(worker.plan().name());
      metrics.remove(worker.plan().name());
    }
  }

  /**
   * Flushes all complete revisions, revokes the leases, and returns when all workers have ended.
   */
  @Override
  public void close() {
    monitor.close();
    synchronized (lock) {
      stopRetrying();
      try {
        end(new ArrayList<>(workers.values()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      port.ifPresent(MetricsServer::close);
      port = Optional.empty();
    }
    schedules.close();
  }
}
