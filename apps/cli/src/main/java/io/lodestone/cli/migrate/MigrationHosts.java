package io.lodestone.cli.migrate;

import io.lodestone.api.BuildInfo;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.relocation.Hosts;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.MemberDelivery;
import io.lodestone.relocation.SshHosts;
import io.lodestone.relocation.SshMachines;
import io.lodestone.restore.machine.ssh.RemoteProgram;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** Reaches the machines of a migration over ssh. Immutable. */
@NullMarked
record MigrationHosts(MigrateOptions options) {
  Hosts connect() {
    return new SshHosts(
        host -> programOn(host).command("remote migrate"), options.values.timeout());
  }

  /** Copies this program to a machine that lacks this build. */
  private RemoteProgram programOn(String host) throws IOException, InterruptedException {
    // A migration outlives its terminal, so its connections must too.
    RemoteProgram program = options.ssh.programOn(host).ignoringHangup();
    return RemoteProgram.installedFolder().isEmpty()
        ? program
        : program.withBuild(
            "lodestone " + BuildInfo.current(),
            step ->
                LoggerFactory.getLogger(MigrationHosts.class)
                    .atInfo()
                    .addKeyValue("host", host)
                    .log("copying Lodestone to /opt"));
  }

  void applyTo(MigrationBuilder migration, ClientOptions source, ClientOptions destination) {
    List<String> hosts = options.hosts;
    List<MemberSpec> members = options.members();
    if (!hosts.isEmpty() && !options.values.byMembers()) {
      migration.hosts(
          (member, directory) -> {
            try (Hosts connections = connect()) {
              MemberDelivery.send(
                  connections, hosts.get(members.indexOf(member)), member, directory);
            }
          });
    }
    if (options.changesMachines()) {
      migration.machines(
          new SshMachines(
              layout(source, members, destination.endpoints()), connect(), Scheduler.system()));
      if (options.values.byMembers()) {
        // This cutover stops no writer, so it need not wait for a request.
        migration.cutoverWhenSteady();
      }
    } else if (!options.sourceHosts.isEmpty()) {
      migration.retirement(() -> retireSource(destination));
    }
  }

  private Layout layout(ClientOptions source, List<MemberSpec> members, List<Endpoint> endpoints) {
    List<String> hosts = options.hosts;
    return new Layout(
        source,
        options.sourceHosts,
        IntStream.range(0, hosts.size())
            .mapToObj(
                i ->
                    new Layout.Target(
                        hosts.get(i),
                        members.get(i).name(),
                        URI.create(members.get(i).peerUrls().get(0)),
                        URI.create(endpoints.get(i).toString())))
            .toList(),
        options.installation,
        /* newCluster= */ !options.values.byMembers());
  }

  private void retireSource(ClientOptions destination) throws IOException, InterruptedException {
    List<String> inUse;
    try (EtcdConnection cluster = EtcdConnection.open(destination)) {
      inUse =
          cluster.memberList().stream()
              .flatMap(member -> member.getPeerURLsList().stream())
              .toList();
    }
    try (Hosts hosts = connect()) {
      for (String name : options.sourceHosts) {
        try {
          hosts.run(name, host -> host.retireMember(options.installation, inUse));
        } catch (LodestoneException e) {
          throw new LodestoneException(
              "the old member on " + name + " could not be stopped (" + e.getMessage() + ")",
              e.hint(),
              e);
        }
      }
    }
  }
}
