package io.lodestone.restore.machine.docker;

import com.google.common.collect.Lists;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.HostLookup;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.engine.ComposeService;
import io.lodestone.restore.machine.docker.engine.DockerContainer;
import io.lodestone.restore.machine.docker.engine.DockerEngine;
import io.lodestone.restore.machine.docker.engine.DockerHostLookup;
import io.lodestone.restore.machine.docker.engine.InspectedContainer;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdProcess;
import io.lodestone.restore.machine.os.Systemctl;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.units.StartFiles;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the member in a container, from the engine or else from its record. Immutable.
 *
 * @param present empty if the container was removed, or no engine runs
 */
record DockerMember(
    MachineScan scan,
    String name,
    Optional<InspectedContainer> present,
    Optional<InstallationRecord> recorded) {
  private static final String STEPS_BY_HAND =
      "back it up by its endpoints. To restore, stop its containers, move the folder 'member' out of each data directory, restore into that directory under the member's name, give the files to etcd's user, and start the containers";

  static DockerMember find(MachineScan scan, String name) throws IOException, InterruptedException {
    return new DockerMember(
        scan,
        name,
        new DockerEngine(scan.machine()).inspect(name),
        InstallationRecord.read(scan.machine(), name));
  }

  MemberDescription describe() throws IOException, InterruptedException {
    return present.isPresent()
        ? describePresent(present.get())
        : describeRemoved(
            recorded.orElseThrow(() -> refusal("was just removed", "create it again")));
  }

  private MemberDescription describePresent(InspectedContainer found)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    Optional<ContainerUnit> unit = ContainerUnit.of(scan, name, found.compose());
    if (found.isRemovedAtStop() && unit.filter(ContainerUnit::isForeground).isEmpty()) {
      throw refusal("is removed when it stops", "create it without --rm");
    }
    if (found.hasRemappedUsers()) {
      throw refusal("has remapped user ids", "create it with --userns=host");
    }
    DockerContainer container =
        new DockerContainer(
            name,
            found.launchDigest(),
            found.mounts(new DockerEngine(machine)),
            found.usesHostNetwork(),
            found.publishedPorts(),
            found.compose(),
            unitToStop(unit, found.compose()));
    List<String> mounted = container.mountedFiles(machine, found.launch().command());
    // Asking Compose takes too long for every search, so the record has its answer.
    List<String> files =
        Stream.concat(
                new ContainerFiles(machine, container).named(found, unit).stream(),
                recorded.stream()
                    .filter(
                        old ->
                            old.container()
                                .flatMap(DockerContainer::compose)
                                .equals(found.compose()))
                    .flatMap(old -> old.startFiles().stream())
                    .map(InstallationRecord.StartFile::path)
                    .filter(path -> StartFiles.isLasting(machine, path)))
            .distinct()
            .toList();
    if (found.launch().runsEtcd() && !found.hasNamedUser()) {
      return describeLaunch(container, found.launch()).startedBy(files);
    }
    return describeLaunch(container, observedLaunch(found, container, mounted))
        .startedBy(files)
        .asObserved();
  }

  /** Empty if the container is stopped by itself, so that its project's other services go on. */
  private Optional<String> unitToStop(
      Optional<ContainerUnit> unit, Optional<ComposeService> compose)
      throws IOException, InterruptedException {
    Optional<ContainerUnit> running = unit.filter(ContainerUnit::isForeground);
    if (running.isEmpty() || compose.isEmpty()) {
      return running.map(ContainerUnit::name);
    }
    boolean etcdRuns = present.filter(found -> found.pid() != 0).isPresent();
    List<InspectedContainer> others = new DockerEngine(scan.machine()).otherServices(compose.get());
    return running
        .filter(one -> one.mustStopWithEtcd(compose.get(), etcdRuns, others))
        .map(ContainerUnit::name);
  }

  /** Asks the process, then the record while it still holds, then what is known of the image. */
  private EtcdLaunch observedLaunch(
      InspectedContainer found, DockerContainer container, List<String> mounted)
      throws IOException {
    Optional<EtcdLaunch> running = EtcdProcess.launchInContainer(scan.machine(), found.pid());
    if (running.isPresent()) {
      return running.get();
    }
    if (recorded
            .flatMap(InstallationRecord::container)
            .filter(old -> old.launchDigest().equals(found.launchDigest()))
            .isPresent()
        && Collections.disjoint(
            recorded.orElseThrow().changedFiles(scan.machine(), mounted), mounted)) {
      return recorded.orElseThrow().launch();
    }
    return Optional.of(found.launch())
        .filter(EtcdLaunch::runsEtcd)
        .or(
            () ->
                BitnamiScripts.predictLaunch(
                    found.launch(),
                    Lists.transform(container.mounts(), DockerContainer.Mount::target)))
        .orElseThrow(
            () ->
                refusal(
                    "starts etcd through a script, and was not seen running with its present image and settings",
                    "start it, and run this as root"));
  }

  private MemberDescription describeRemoved(InstallationRecord record)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    DockerContainer old = record.container().orElseThrow();
    DockerContainer container =
        new DockerContainer(
            name,
            old.launchDigest(),
            old.mounts(),
            old.hostNetwork(),
            old.publishedPorts(),
            old.compose(),
            unitToStop(ContainerUnit.of(scan, name, old.compose()), old.compose()));
    // A rehearsal has only the kept files, and no running system.
    if (Files.exists(machine.resolve("/proc/1"))) {
      DockerEngine engine = new DockerEngine(machine);
      engine.requireRunning();
      if (!new ContainerFiles(machine, container).canCreate(record.dataDirectory())) {
        throw new LodestoneException(
            "etcd's container " + name + " no longer exists on " + machine.hostName(),
            "create it as before, but with 'docker create' or 'docker compose create', so that it does not start empty; then run this again");
      }
      if (container.compose().isPresent()) {
        List<String> unused = engine.requireCompose();
      }
    }
    MemberDescription member =
        describeLaunch(container, record.launch())
            .startedBy(
                record.startFiles().stream().map(InstallationRecord.StartFile::path).toList());
    return record.observed() ? member.asObserved() : member;
  }

  private MemberDescription describeLaunch(DockerContainer container, EtcdLaunch launch)
      throws IOException, InterruptedException {
    boolean wanted =
        container.unit().isPresent()
            ? new Systemctl(scan.machine()).isActive(container.unit().get())
            : present.filter(InspectedContainer::isRunning).isPresent();
    MemberDescription member =
        MemberDescription.of(
            scan.machine(),
            Installation.Kind.DOCKER,
            name,
            launch,
            path ->
                container
                    .hostPath(launch.absolute(path))
                    .orElseThrow(
                        () ->
                            refusal(
                                "has "
                                    + launch.absolute(path)
                                    + " on no bind mount or local volume",
                                "move it to one")),
            new DockerService(container, wanted));
    if (member.settings().list("initial-cluster").stream()
            .map(entry -> entry.split("=", 2)[0])
            .distinct()
            .count()
        > 1) {
      requireVisibleCluster(container, member);
      return member;
    }
    return container.hostNetwork() ? member : member.reachedAt(endpointOf(member));
  }

  /** A recovery that cannot see the other members would start a second cluster beside them. */
  private void requireVisibleCluster(DockerContainer container, MemberDescription member) {
    Endpoint advertised = Endpoint.parse(member.installation().access().endpoint());
    boolean published =
        container.publishedPorts().contains(String.valueOf(advertised.port()))
            && advertised.host().contains(".")
            && !advertised.host().matches("127\\..*|0\\.0\\.0\\.0");
    if (!container.hostNetwork() && !published) {
      throw refusal(
          "is one of several members on a network of Docker's",
          "run each member on a machine of its own");
    }
    if (BitnamiScripts.of(member.settings()).isPresent()) {
      throw refusal(
          "has scripts that may erase the data of a cluster that restarts",
          "unset ETCD_DISASTER_RECOVERY and ETCD_ON_K8S");
    }
  }

  /** Returns a URL that leads to the container whatever its address is; see {@link HostLookup}. */
  private String endpointOf(MemberDescription member) {
    Endpoint listening =
        member.settings().list("listen-client-urls").stream()
            .map(Endpoint::parse)
            .filter(
                url -> url.socket().isEmpty() && !url.host().matches("localhost|127\\..*|\\[::1]"))
            .findFirst()
            .orElseThrow(
                () -> refusal("serves clients only inside itself", "let it listen on 0.0.0.0"));
    String advertised = Endpoint.parse(member.installation().access().endpoint()).host();
    String certified =
        advertised.equals("0.0.0.0") || advertised.startsWith("[") ? "localhost" : advertised;
    return new Endpoint(
            (listening.tls() ? certified + HostLookup.AT : "") + name + DockerHostLookup.SUFFIX,
            listening.port(),
            listening.tls())
        .toString();
  }

  private LodestoneException refusal(String problem, String cure) {
    return new LodestoneException(
            "etcd's container " + name + " " + problem, cure + "; or " + STEPS_BY_HAND)
        .remediedBy(RecoveryRemedy.RESTORE_BY_HAND);
  }
}
