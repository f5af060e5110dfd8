package io.lodestone.restore.machine.docker;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberNetwork;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.platform.ScratchRoot;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.machine.units.UnitFile;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * etcd in a Docker container, whose data are on a bind mount or a local volume. Its name is the
 * container's.
 */
public final class DockerPlatform implements Platform {
  /** An etcd that fails on its data ends sooner. */
  private static final Duration CRASH_TIMEOUT = Duration.ofSeconds(20);

  @Override
  public List<String> names(MachineScan scan) throws IOException, InterruptedException {
    if (scan.named().isPresent()
        && scan.units().stream().anyMatch(unit -> unit.launch().runsEtcd())) {
      return List.of(); // The start of a unit must not wait for Docker.
    }
    Machine machine = scan.machine();
    List<InstallationRecord> records =
        InstallationRecord.all(machine).stream()
            .filter(record -> record.container().isPresent())
            .toList();
    Set<String> names = new TreeSet<>(Lists.transform(records, InstallationRecord::name));
    Set<Long> parents = EtcdProcess.byAncestor(machine).keySet();
    for (InspectedContainer found : containers(machine)) {
      boolean isMember =
          found.launch().runsEtcd()
              || BitnamiScripts.startsEtcd(found.launch())
              || parents.contains(found.pid());
      // A unit whose script passes for etcd, as kubespray's does, is described by the unit's
      // variables.
      if (isMember
          && ContainerUnit.of(scan, found.name(), found.compose())
              .filter(unit -> unit.isForeground() && unit.file().launch().runsEtcd())
              .isEmpty()) {
        // The versions of Compose give the same service different names.
        records.stream()
            .filter(
                old ->
                    found.compose().isPresent()
                        && old.container().orElseThrow().compose().equals(found.compose()))
            .forEach(old -> names.remove(old.name()));
        names.add(found.name());
      }
    }
    return List.copyOf(names);
  }

  /** A broken engine must not hide the members of other platforms. */
  private static List<InspectedContainer> containers(Machine machine) throws InterruptedException {
    try {
      return new DockerEngine(machine).containers();
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(DockerPlatform.class)
          .atWarn()
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot look for etcd in Docker");
      return List.of();
    }
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    return DockerMember.find(scan, name).describe();
  }

  @Override
  public List<String> knownFiles(Machine machine) {
    return List.of(UnitFile.FOLDER + ContainerWatcher.dropIn("*"));
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA, REJOIN, AUTO_REPAIR, MIGRATE -> Optional.empty();
      case MAP_HOSTS ->
          Optional.of(
              "create the container with its new settings by 'docker compose create' or 'docker create', and recover without a map");
      case INSTALL ->
          Optional.of(
              "use a new machine that has the etcd program and no etcd container, or migrate by the endpoints");
    };
  }

  @Override
  public List<String> programs(MemberDescription member) {
    return List.of("docker");
  }

  @Override
  public List<String> recordStartFiles(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    return filesOf(machine, member.installation()).record(member.startFiles());
  }

  @Override
  public List<String> notKept(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    ContainerFiles files = filesOf(machine, installation);
    List<String> used = new ArrayList<>();
    for (String source : files.container().ownSources()) {
      boolean hasData =
          Path.of(installation.dataDirectory()).startsWith(source)
              || installation
                  .walDirectory()
                  .filter(wal -> Path.of(wal).startsWith(source))
                  .isPresent();
      if (!hasData && !DockerContainer.isKeptWhenMounted(machine, source)) {
        used.add(source + ", except for the files that etcd's settings name");
      }
    }
    files.project().ifPresent(project -> used.addAll(project.others()));
    return used;
  }

  /** Kept files alone have no engine. */
  @Override
  public List<StartProblem> problems(
      Machine preview, Installation installation, List<KeptFile> kept) throws IOException {
    try {
      return problems(preview, installation);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while asking Docker", e);
    }
  }

  private static List<StartProblem> problems(Machine preview, Installation installation)
      throws IOException, InterruptedException {
    ContainerFiles files = filesOf(preview, installation);
    String name = installation.member().name();
    DockerEngine engine = new DockerEngine(preview);
    if (engine.isRunning()) {
      return engine.inspect(name).isPresent() ? List.of() : files.problemsOfCreation();
    }
    if (files.canCreate(installation.dataDirectory())) {
      return List.of();
    }
    boolean isPlain = containerOf(installation).compose().isEmpty();
    return List.of(
        new StartProblem(
            "no kept file creates container "
                + name
                + " with its volume if "
                + preview.hostName()
                + " is bare",
            (isPlain
                    ? "run this version's agent there, and let the container use no other container's volumes, links or network"
                    : "keep its compose file on the machine, and its data on a named volume or a bind mount")
                + "; or start Docker and create it by hand before a recovery"));
  }

  @Override
  public List<StartProblem> verify(ScratchRoot root, Installation installation)
      throws IOException, InterruptedException {
    ContainerFiles files = filesOf(root.restored(), installation);
    List<StartProblem> problems = new ArrayList<>(files.verify(root.tools()));
    Optional<ContainerImage> local = files.image().filter(image -> !image.inRegistry());
    if (local.isPresent()) {
      problems.add(
          new StartProblem(
              "no registry is known to have the image "
                  + local.get().name()
                  + " of "
                  + root.restored().hostName()
                  + ", so a bare machine cannot pull it",
              "push it to a registry that this machine can pull from; the agent notices within an hour. Or keep a copy from 'docker save', and load it before a recovery"));
    }
    return problems;
  }

  @Override
  public void fetchImage(Machine preview, Installation installation)
      throws IOException, InterruptedException {
    new ImageSupply(filesOf(preview, installation), new DockerEngine(preview)).fetch();
  }

  @Override
  public Optional<MemberNetwork> ownNetwork(Machine machine, MemberDescription member)
      throws IOException, InterruptedException {
    List<Integer> ports =
        member.settings().list("listen-client-urls").stream()
            .map(Endpoint::parse)
            .filter(url -> url.socket().isEmpty())
            .map(Endpoint::port)
            .toList();
    return new DockerEngine(machine)
        .inspect(member.name())
        .filter(found -> found.pid() != 0 && !found.usesHostNetwork())
        .map(
            found ->
                new MemberNetwork(
                    found.pid(),
                    ports,
                    ports.stream()
                        .flatMap(port -> found.publishedPortsOf(port).stream())
                        .toList()));
  }

  @Override
  public boolean isSecondary() {
    return true;
  }

  @Override
  public boolean checksEveryStart() {
    return false;
  }

  @Override
  public void stop(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    RootFiles.deleteIfExists(
        machine.resolve(ContainerWatcher.restartFile(installation.member().name())));
    installation.member().stop(machine);
  }

  @Override
  public void retire(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    ContainerRetirement.plan(machine, installation, containerOf(installation)).run();
  }

  @Override
  public Optional<StartProblem> planRetirement(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    return ContainerRetirement.plan(machine, installation, containerOf(installation)).warning();
  }

  @Override
  public StartHook startHook(AgentUnit agent, Installation installation) {
    return new ContainerWatcher(agent, installation);
  }

  /**
   * Afterwards the engine goes on as its restart policy says. A container that had crashed starts
   * only if it was repaired.
   */
  @Override
  public <T> T whileStopped(Machine machine, Installation installation, Repair<T> repair)
      throws IOException, InterruptedException {
    DockerContainer container = containerOf(installation);
    Optional<InspectedContainer> found = awaitEtcdEnd(machine, container.name());
    String unitState =
        container.unit().isPresent()
            ? new Systemctl(machine).property(container.unit().get(), "ActiveState")
            : "";
    boolean restart =
        unitState.startsWith("activ") || found.filter(InspectedContainer::isRunning).isPresent();
    boolean crashed =
        unitState.equals("failed") || found.filter(InspectedContainer::hasCrashed).isPresent();
    Path restartFile = machine.resolve(ContainerWatcher.restartFile(container.name()));
    if (restart || crashed) {
      RootFiles.replace(
          restartFile, ProcessHandle.current().pid() + " " + container.unit().orElse("") + "\n");
    }
    installation.member().stop(machine);
    try {
      T result = repair.run();
      restart |= crashed;
      return result;
    } finally {
      if (restart) {
        start(machine, installation);
      }
      RootFiles.deleteIfExists(restartFile);
    }
  }

  /** Fails with a hint if etcd keeps running, as it does on deleted files. */
  private static Optional<InspectedContainer> awaitEtcdEnd(Machine machine, String name)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    while (true) {
      Optional<InspectedContainer> found = new DockerEngine(machine).inspect(name);
      if (found.isEmpty() || !EtcdProcess.byAncestor(machine).containsKey(found.get().pid())) {
        return found;
      }
      if (waited.elapsed().compareTo(CRASH_TIMEOUT) > 0) {
        throw new LodestoneException(
            "a member is running in container " + name,
            "back it up if it has the only copy, then restart it");
      }
      TimeUnit.MILLISECONDS.sleep(300);
    }
  }

  private static ContainerFiles filesOf(Machine machine, Installation installation) {
    return new ContainerFiles(machine, containerOf(installation));
  }

  private static DockerContainer containerOf(Installation installation) {
    return ((DockerService) installation.member()).container();
  }
}
