package io.lodestone.restore.machine.systemd;

import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * etcd as a systemd service. A unit that plainly runs etcd says best how it will start next. The
 * process, or the record of it, is used where a wrapper hides etcd or the unit's files leave its
 * settings open.
 */
public final class SystemdPlatform implements Platform {
  @Override
  public List<String> names(MachineScan scan) throws IOException, InterruptedException {
    List<String> names = new ArrayList<>();
    for (UnitFile unit : scan.units()) {
      if (unit.launch().runsEtcd() || UnitObservation.of(scan, unit).hasSeenEtcd()) {
        names.add(unit.name());
      }
    }
    return names;
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();

    UnitFile unit = scan.unit(name);
    List<String> files = StartFiles.of(machine, unit);
    UnitObservation seen = UnitObservation.of(scan, unit);
    Optional<EtcdLaunch> observed = seen.launch(files);
    boolean wrapped =
        !unit.launch().runsEtcd() || (seen.hasSeenEtcd() && StartFiles.runsScript(machine, unit));
    if (wrapped && observed.isEmpty()) {
      throw seen.outdated(files);
    }
    observed =
        observed.filter(
            launch ->
                wrapped
                    || (isIncomplete(unit) && !identity(launch).equals(identity(unit.launch()))));
    EtcdLaunch launch = observed.orElse(unit.launch());
    MemberDescription member =
        MemberDescription.of(
                machine,
                Installation.Kind.SYSTEMD,
                name,
                launch,
                launch::absolute,
                SystemdService.found(machine, name, Optional.empty()))
            .startedBy(files);
    return observed.isPresent() ? member.asObserved() : member;
  }

  /** Describes the member of one unit. Fails with a hint if that runs none. */
  static MemberDescription memberOf(Machine machine, String unit)
      throws IOException, InterruptedException {
    SystemdPlatform platform = new SystemdPlatform();
    MachineScan scan = new MachineScan(machine, Optional.of(unit));
    if (!platform.names(scan).contains(unit)) {
      throw new LodestoneException(
          unit + " runs no etcd on " + machine.hostName(),
          "check it with 'systemctl cat " + unit + "'");
    }
    return platform.describe(scan, unit);
  }

  /**
   * Whether it has generated or globbed environment files, or syntax that only systemd resolves.
   */
  private static boolean isIncomplete(UnitFile unit) {
    return unit.environmentFiles().stream()
            .anyMatch(path -> path.matches("(/var)?/run/.*|.*[*?%].*"))
        || identity(unit.launch()).stream()
            .flatMap(Optional::stream)
            .anyMatch(value -> value.matches(".*[%\\\\].*"));
  }

  /** Returns the settings that say which member a launch starts, and on which data. */
  public static List<Optional<String>> identity(EtcdLaunch launch) {
    EtcdSettings settings = EtcdSettings.of(launch.command(), launch.variables());
    return Stream.concat(
            Stream.of("name", "initial-advertise-peer-urls", "advertise-client-urls")
                .map(settings::get),
            Stream.of("config-file", "data-dir", "wal-dir")
                .map(flag -> settings.get(flag).map(launch::absolute)))
        .toList();
  }

  @Override
  public List<String> knownFiles(Machine machine) {
    return List.of(
        "/etc/systemd/system/etcd*",
        "/etc/{default,sysconfig}/etcd",
        "/etc/etcd",
        "/etc/etcd.env",
        "/etc/ssl/etcd");
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return Optional.empty();
  }

  @Override
  public void retire(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    new Systemctl(machine).disable(installation.member().name());
    stop(machine, installation);
  }

  @Override
  public boolean isRetired(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    return !installation.member().wanted()
        && new Systemctl(machine).hasFileState(installation.member().name(), "disabled");
  }

  @Override
  public StartHook startHook(AgentUnit agent, Installation installation) {
    return new RepairUnit(agent, installation.member().name());
  }

  @Override
  public boolean hasPackageDefaults(Installation installation) {
    return installation.peerUrls().isEmpty()
        && installation.access().endpoint().equals("http://localhost:2379");
  }

  @Override
  public MemberInstaller installer(Machine machine, MemberDescription unused) {
    return UnitInstaller.replacing(machine, unused);
  }

  @Override
  public Hardening hardening(Machine machine, Installation installation) throws IOException {
    return UnitFile.hardening(machine, installation.member().name());
  }

  /**
   * Leaves out etcd's own variables, and the options that only say how the unit is started and
   * where its data may be.
   */
  @Override
  public Map<String, String> serviceOptions(Machine machine, Installation installation)
      throws IOException {
    return Maps.filterKeys(
        UnitFile.options(machine, installation.member().name()),
        name ->
            !name.matches(
                "ETCD(CTL)?_.*|Type|NotifyAccess|User|Group|WorkingDirectory|Restart(Sec)?|TimeoutStartSec|After|Wants|WantedBy|Alias|ReadWrite(Paths|Directories)"));
  }
}
