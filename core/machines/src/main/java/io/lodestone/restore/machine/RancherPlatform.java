package io.lodestone.restore.machine;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.revisions.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The etcd inside a k3s or RKE2 server. The server runs the control plane itself, and writes etcd's
 * configuration beside its data.
 *
 * @param afterStop a program that ends what the server leaves running
 */
record RancherPlatform(Installation.Kind kind, Optional<String> afterStop) implements Platform {
  @Override
  public List<String> names(MachineScan scan) {
    return scan.unitsRunning(kind.toString(), "server");
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name)
      throws IOException, InterruptedException {
    Machine machine = scan.machine();
    UnitFile unit = scan.unit(name);
    String server = DistributionSettings.dataDirectory(machine, unit) + "/server";
    String data = server + "/db/etcd";
    if (machine.find(server + "/db/state.db").isPresent() && machine.find(data).isEmpty()) {
      throw new LodestoneException(
          kind + " on " + machine.hostName() + " keeps its data in SQLite, not in etcd",
          "recover a server that runs the embedded etcd");
    }
    EtcdSettings written =
        machine.find(data + "/config").isPresent()
            ? EtcdSettings.ofFile(machine, data + "/config")
            : new EtcdSettings(Map.of());
    String tls = server + "/tls/etcd/";
    return MemberDescription.ofDistribution(
        machine,
        unit,
        new Installation(
            kind,
            machine.text(data + "/name").map(String::strip).or(() -> written.get("name")),
            written.list("initial-advertise-peer-urls"),
            data,
            Optional.empty(),
            Optional.empty(),
            Installation.ClientAccess.onLoopback(tls + "server-ca.crt", tls + "client"),
            SystemdService.found(machine, unit.name(), afterStop),
            List.of()));
  }

  @Override
  public List<String> knownFiles(Machine machine) throws IOException {
    List<String> files =
        new ArrayList<>(
            List.of(
                "/etc/systemd/system/{k3s,rke2-server}*",
                "/etc/{default,sysconfig}/{k3s,rke2-server}",
                "/etc/rancher/" + kind + "/config.yaml*",
                "/etc/rancher/node/password"));
    for (String directory :
        Iterables.concat(
            List.of("/var/lib/rancher/" + kind), DistributionSettings.dataDirectories(machine))) {
      files.add(directory + "/server/{token,tls,cred}");
      files.add(directory + "/server/db/etcd/{name,config}");
    }
    return files;
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA -> Optional.empty();
      case MAP_HOSTS -> Optional.of("give the machine its old name and address");
      case REJOIN, AUTO_REPAIR ->
          Optional.of(
              "stop the failed server, delete its node with kubectl, move its server/db away, and join it as you would a new one");
      case MIGRATE ->
          Optional.of("migrate it by its endpoints, with a start command and a cutover command");
      case INSTALL ->
          Optional.of(
              "use a machine without a member, or start the new members with a start command");
    };
  }

  /** The server refuses to start if these differ from their copies in etcd and are newer. */
  @Override
  public List<Path> filesTiedToData(Installation installation) {
    Path server = Path.of(installation.dataDirectory(), "../..").normalize();
    return Stream.of("tls", "cred", "token").map(server::resolve).toList();
  }

  @Override
  public void completeData(Path dataDirectory, String memberName) throws IOException {
    if (Files.notExists(dataDirectory.resolve("name"))) {
      DurableFiles.replace(dataDirectory.resolve("name"), memberName);
    }
  }
}
