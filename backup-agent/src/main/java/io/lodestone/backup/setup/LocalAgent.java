package io.lodestone.backup.setup;

import com.google.common.collect.Comparators;
import io.lodestone.api.BuildInfo;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.files.AgentReport;
import io.lodestone.repository.files.AgentReports;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.FileSets;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.access.AgentVariables;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.AgentInstaller;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.InstalledAgent;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Checks that this machine's agent can work with its settings, and that it does. The proof is the
 * agent's own {@link AgentReport}, which needs its logins and its key. Immutable.
 *
 * @param shell this process's variables, which {@code agent.env} completes
 */
record LocalAgent(Machine machine, Path settings, Map<String, String> shell) {
  Map<String, String> variables() {
    return AgentVariables.beside(settings, shell).applyToProcess();
  }

  List<ClusterSettings> clusters() {
    return new AgentConfigFile(settings, variables()).read().clusters();
  }

  boolean isRunning() throws IOException, InterruptedException {
    return InstalledAgent.runningWith(machine, settings).isPresent();
  }

  /** Fails with a hint unless this machine can log in to all clusters and repositories. */
  void requireUsable() throws IOException {
    AgentSettings.read(settings).clusters().forEach(one -> requireReachable(one, variables()));
    for (ClusterSettings cluster : clusters()) {
      try (ObjectStore store = cluster.repository().open()) {
        List<String> unused = reports(cluster, store).names();
      }
    }
  }

  /** Fails with a hint unless the cluster answers, and its repository's folder is mounted. */
  static void requireReachable(AgentSettings.Cluster cluster, Map<String, String> variables) {
    if (ObjectStores.folder(cluster.repository().address()).filter(Files::notExists).isPresent()) {
      throw new InvalidConfigException(
          "this machine has no " + cluster.repository().address(),
          "mount the repository's folder on every machine");
    }
    try (EtcdConnection connection =
        EtcdConnection.open(ClusterValues.source(cluster, variables))) {
      long unused = connection.revision();
    } catch (UnavailableException e) {
      throw new UnavailableException(
          "cluster " + cluster.name() + ": " + e.getMessage(),
          e.hint() + ". An agent must reach all clusters of its settings",
          e.neverSent(),
          e);
    }
  }

  /**
   * Restarts the running agent, unless it works with this build and has started after the last
   * change of its files. Returns whether it was restarted, once it works.
   */
  boolean update() throws IOException, InterruptedException {
    AgentUnit unit = AgentUnit.of(machine, settings);
    if (unit.runsOtherProgram()) {
      new AgentInstaller(unit).install();
    }
    Instant changed = lastChange(unit);
    boolean isCurrent = true;
    for (ClusterSettings cluster : clusters()) {
      try (ObjectStore store = cluster.repository().open()) {
        isCurrent &= report(reports(cluster, store), changed).filter(LocalAgent::works).isPresent();
      }
    }
    if (isCurrent) {
      awaitWorking(changed);
    } else {
      Instant restart = Instant.now();
      SystemdService.restartIfActive(machine, AgentUnit.UNIT);
      awaitWorking(restart);
    }
    return !isCurrent;
  }

  /** Waits until an agent that has started after a time works, and has backed its files up. */
  void awaitWorking(Instant since) throws IOException, InterruptedException {
    List<Path> files = ownFiles();
    for (ClusterSettings cluster : clusters()) {
      try (ObjectStore store = cluster.repository().open()) {
        awaitReport(cluster, reports(cluster, store), since);
        FileSets sets = new FileSets(store, cluster.repository().cipher());
        BackupWait.poll(
            () -> cluster.files().isEmpty() || hasKept(sets, files),
            "the agent has not backed up this machine's files for cluster " + cluster.name(),
            AgentService.START_TIMEOUT);
      }
    }
  }

  private void awaitReport(ClusterSettings cluster, AgentReports reports, Instant since)
      throws IOException, InterruptedException {
    try {
      BackupWait.poll(
          () -> report(reports, since).filter(LocalAgent::works).isPresent(),
          "the agent has not taken up cluster " + cluster.name(),
          AgentService.START_TIMEOUT);
    } catch (LodestoneException e) {
      Optional<String> reason =
          report(reports, since).map(last -> last.failure().orElse("it runs " + last.build()));
      throw reason.isEmpty()
          ? e
          : new LodestoneException(e.getMessage() + ": " + reason.get(), e.hint(), e);
    }
  }

  private static boolean works(AgentReport report) {
    return report.works() && report.build().equals(BuildInfo.current());
  }

  /** Returns the recent report of a process that has started after a time. */
  private Optional<AgentReport> report(AgentReports reports, Instant since) throws IOException {
    Instant oldest = Instant.now().minus(AgentReports.INTERVAL.multipliedBy(2));
    try {
      return reports
          .of(machine.hostName())
          .filter(report -> report.started().isAfter(since) && report.at().isAfter(oldest));
    } catch (LodestoneException e) {
      LoggerFactory.getLogger(LocalAgent.class).atDebug().setCause(e).log("cannot read a report");
      return Optional.empty(); // An agent that works replaces it.
    }
  }

  private static AgentReports reports(ClusterSettings cluster, ObjectStore store) {
    return new AgentReports(store, cluster.repository().cipher(), historyOf(cluster));
  }

  private static long historyOf(ClusterSettings cluster) {
    try (EtcdConnection source = EtcdConnection.open(cluster.source())) {
      return Lineage.history(source.clusterId(), cluster.prefix());
    }
  }

  /** A set with an old password would bring back an agent that cannot log in. */
  private boolean hasKept(FileSets sets, List<Path> files) throws IOException {
    Optional<FileSet> newest = sets.at(machine.hostName(), Instant.MAX);
    for (KeptFile kept : newest.map(FileSet::files).orElse(List.of())) {
      Path file = Path.of(kept.path());
      if (files.contains(file) && !kept.text().equals(Files.readString(file))) {
        return false;
      }
    }
    return newest.isPresent();
  }

  private List<Path> ownFiles() throws IOException {
    List<Path> files = new ArrayList<>(List.of(settings));
    AgentDelivery.Bundle.of(settings)
        .beside()
        .keySet()
        .forEach(name -> files.add(settings.resolveSibling(name)));
    return files;
  }

  /** Goes by the inodes' times, since a copy may keep an old time of modification. */
  private Instant lastChange(AgentUnit unit) throws IOException {
    List<Path> files = ownFiles();
    files.addAll(List.of(unit.launcher(), machine.resolve(AgentUnit.PATH)));
    Instant last = Instant.EPOCH;
    for (Path file : files) {
      if (Files.exists(file)) {
        last =
            Comparators.max(last, ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant());
      }
    }
    return last;
  }

  @Override
  public String toString() {
    return "the agent of " + settings;
  }
}
