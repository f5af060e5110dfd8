package io.lodestone.restore.machine.systemd;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.units.EnvironmentFile;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What is known about a unit's etcd from its process, now or when it was recorded. Either counts
 * only while the files that started that process are unchanged. Immutable.
 */
record UnitObservation(
    Machine machine,
    UnitFile unit,
    Optional<EtcdProcess> process,
    Optional<InstallationRecord> recorded) {
  private static final String INITIAL_CLUSTER = "ETCD_INITIAL_CLUSTER";

  static UnitObservation of(MachineScan scan, UnitFile unit)
      throws IOException, InterruptedException {
    List<EtcdProcess> inUnit =
        scan.processes().stream().filter(one -> one.unit().equals(unit.name())).toList();
    return new UnitObservation(
        scan.machine(),
        unit,
        inUnit.size() == 1 && inUnit.get(0).isMainProcess(scan.machine())
            ? Optional.of(inUnit.get(0))
            : Optional.empty(),
        InstallationRecord.read(scan.machine(), unit.name()).filter(InstallationRecord::observed));
  }

  boolean hasSeenEtcd() {
    return process.isPresent() || recorded.isPresent();
  }

  /** Returns how the unit will start etcd next; empty if no observation still holds. */
  Optional<EtcdLaunch> launch(List<String> startFiles) throws IOException, InterruptedException {
    if (process.isPresent()
        && changedSince(process.get(), startFiles).isEmpty()
        && !needsReload()) {
      return Optional.of(process.get().launch());
    }
    // A script may derive etcd's name and URLs from the machine's name.
    return recorded.isPresent()
            && recorded.get().host().equalsIgnoreCase(machine.hostName())
            && recorded.get().changedFiles(machine, startFiles).isEmpty()
        ? Optional.of(recorded.get().launch())
        : Optional.empty();
  }

  private boolean needsReload() throws IOException, InterruptedException {
    return new Systemctl(machine).property(unit.name(), "NeedDaemonReload").equals("yes");
  }

  private List<String> changedSince(EtcdProcess running, List<String> startFiles)
      throws IOException {
    List<String> changed = new ArrayList<>();
    for (String path : startFiles) {
      if (isNewer(path, running)
          && (!hasSameVariables(path, running) || hasLostVariable(running, startFiles))) {
        changed.add(path);
      }
    }
    if (recorded.isPresent() && isNewer(InstallationRecord.pathOf(unit.name()), running)) {
      recorded.get().startFiles().stream()
          .map(InstallationRecord.StartFile::path)
          .filter(path -> !startFiles.contains(path))
          .forEach(changed::add);
    }
    return changed;
  }

  /**
   * An old file that was moved into place counts as new, and so does a kept one that is about to
   * be.
   */
  private boolean isNewer(String path, EtcdProcess running) throws IOException {
    return !machine.find(path).equals(Optional.of(machine.resolve(path)))
        || ((FileTime) Files.getAttribute(machine.resolve(path), "unix:ctime"))
            .toInstant()
            .isAfter(running.startedAt());
  }

  /**
   * Installers rewrite the initial cluster without a restart, since a member with data ignores it.
   */
  private boolean hasSameVariables(String path, EtcdProcess running) throws IOException {
    return unit.environmentFiles().contains(path)
        && EnvironmentFile.parse(machine.text(path).orElse("")).entrySet().stream()
            .filter(variable -> !variable.getKey().startsWith(INITIAL_CLUSTER))
            .allMatch(running.launch().variables().entrySet()::contains);
  }

  /** Whether the process has a setting that neither the unit nor its scripts name any more. */
  private boolean hasLostVariable(EtcdProcess running, List<String> startFiles) throws IOException {
    Set<String> lost =
        new HashSet<>(EtcdSettings.ownVariables(running.launch().variables()).keySet());
    lost.removeIf(name -> name.startsWith(INITIAL_CLUSTER) || unit.environment().containsKey(name));
    for (String path : startFiles) {
      if (!unit.environmentFiles().contains(path)) {
        lost.removeIf(machine.text(path).orElse("")::contains);
      }
    }
    return !lost.isEmpty();
  }

  /** Explains why {@link #launch} is empty although etcd was seen. */
  LodestoneException outdated(List<String> startFiles) throws IOException {
    List<String> changed =
        process.isPresent()
            ? changedSince(process.get(), startFiles)
            : recorded.orElseThrow().changedFiles(machine, startFiles);
    String other = process.isPresent() ? "the unit" : "the machine's name";
    String message =
        unit.name()
            + " starts etcd through a wrapper, and "
            + (changed.isEmpty() ? other : String.join(", ", changed))
            + " changed after etcd last started, so its next settings are unknown";
    return process.isPresent()
        ? new LodestoneException(
            message,
            "run 'systemctl daemon-reload && systemctl restart "
                + unit.name()
                + "', one member at a time")
        : new LodestoneException(
                message,
                "undo that change, or let the unit run etcd directly, or put back the kept files of a point before it")
            .remediedBy(RecoveryRemedy.REPLACE_FILES);
  }
}
