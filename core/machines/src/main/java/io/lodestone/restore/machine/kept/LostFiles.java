package io.lodestone.restore.machine.kept;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.kubeadm.ControlPlanePlatform;
import io.lodestone.restore.machine.kubeadm.EtcdTopology;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.SystemdPlatform;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the kept files that a machine has lost by accident from those that were deleted on purpose.
 *
 * <p>Units, drop-ins and environment files act by their mere presence, so bringing one back can do
 * harm. They count as lost only if their service cannot do without them. Any other file counts as
 * lost if the settings still require it, or if its whole directory is gone. Used once.
 */
public final class LostFiles {
  private static final Pattern DEFINES_SERVICE =
      Pattern.compile(
          "(?m)^[^#;\\n]*(ExecStart *=|EnvironmentFile *=|DAEMON_ARGS=|ETCD_(NAME|DATA_DIR|CONFIG_FILE|\\w+_URLS)=)");

  private final Machine machine;
  private final Collection<KeptFile> present;
  private final List<KeptFile> gone;
  private final List<MemberDescription> members;

  private LostFiles(Machine machine, Collection<KeptFile> present, List<KeptFile> gone)
      throws IOException, InterruptedException {
    this.machine = machine;
    this.present = present;
    this.gone = gone;
    this.members = new InstallationFinder(machine).all();
  }

  /** Returns the paths of the earlier files that are not present, and that a recovery needs. */
  public static Set<String> among(
      Machine machine, List<KeptFile> earlier, Collection<KeptFile> present)
      throws IOException, InterruptedException {
    Set<String> paths = present.stream().map(KeptFile::path).collect(Collectors.toSet());
    List<KeptFile> gone =
        earlier.stream()
            .filter(file -> file.contentBase64().isPresent() && !paths.contains(file.path()))
            .toList();
    return gone.isEmpty() ? Set.of() : new LostFiles(machine, present, gone).find();
  }

  private Set<String> find() throws IOException, InterruptedException {
    Set<KeptFile> lost = new HashSet<>();
    for (KeptFile file : gone) {
      if (isLost(file)) {
        lost.add(file);
      }
    }
    Set<String> needed = new HashSet<>();
    members.forEach(member -> needed.addAll(member.files()));
    do {
      needed.addAll(
          FileReferences.required(Stream.concat(present.stream(), lost.stream()).toList()));
      lost.forEach(file -> FileReferences.in(file).forEach(named -> needed.add(named.path())));
    } while (lost.addAll(gone.stream().filter(file -> needed.contains(file.path())).toList()));
    return lost.stream().map(KeptFile::path).collect(Collectors.toSet());
  }

  private boolean isLost(KeptFile file) throws IOException, InterruptedException {
    String path = file.path();
    Optional<String> unit = KeptUnits.unitOf(path);
    if (unit.isPresent()) {
      return isUnitLost(unit.get())
          || (!KeptUnits.forcesNewCluster(file) && isNeededBy(unit.get(), file));
    }
    for (MemberDescription member : members) {
      if (unitFile(member.name()).filter(own -> own.environmentFiles().contains(path)).isPresent()
          && member.launch().runsEtcd()) {
        return isNeededBy(member.name(), file);
      }
    }
    if (path.equals(StaticPod.manifestOf("etcd"))) {
      EtcdTopology topology = EtcdTopology.in(List.copyOf(present));
      if (topology.hasApiServer()) {
        return !topology.isExternal() && members.isEmpty();
      }
    }
    // k3s and RKE2 read all that these folders have, so emptying one is an ordinary change.
    return isDirectoryLost(path.replaceFirst("(/config\\.yaml\\.d|/server/manifests)/.*", "$1"));
  }

  /** Whoever removes a unit on purpose stops and disables it first. */
  private boolean isUnitLost(String unit) throws IOException, InterruptedException {
    Predicate<KeptFile> ownFile = file -> Machine.baseName(file.path()).equals(unit);
    return gone.stream().anyMatch(ownFile)
        && present.stream().noneMatch(ownFile)
        && (KeptUnits.enabledOn(machine).contains(unit)
            || new Systemctl(machine).isActive(unit)
            || (members.isEmpty() && ControlPlanePlatform.find(machine).isEmpty()));
  }

  /** Whether a unit would start something else than the same member without this file. */
  private boolean isNeededBy(String unit, KeptFile file) throws IOException {
    Optional<UnitFile> left = unitFile(unit);
    if (left.isEmpty() || !DEFINES_SERVICE.matcher(file.text()).find()) {
      return false;
    }
    Optional<Installation> member =
        members.stream()
            .filter(one -> one.name().equals(unit))
            .map(MemberDescription::installation)
            .findFirst();
    if (member.isEmpty()) {
      return isDirectoryLost(file.path());
    }
    return Platforms.of(member.get()).hasPackageDefaults(member.get())
        || runsAnotherMember(left.get());
  }

  private boolean runsAnotherMember(UnitFile unit) throws IOException {
    return unit.launch().runsEtcd()
        && !StartFiles.runsScript(machine, unit)
        && EtcdProcess.on(machine).stream()
            .filter(process -> process.unit().equals(unit.name()))
            .anyMatch(
                process ->
                    !SystemdPlatform.identity(process.launch())
                        .equals(SystemdPlatform.identity(unit.launch())));
  }

  private Optional<UnitFile> unitFile(String name) throws IOException {
    return name.endsWith(".service") ? UnitFile.read(machine, name) : Optional.empty();
  }

  private boolean isDirectoryLost(String path) {
    Path directory = DurableFiles.parent(Path.of(path));
    return present.stream()
        .noneMatch(
            other ->
                other.contentBase64().isPresent()
                    && directory.equals(Path.of(other.path()).getParent()));
  }
}
