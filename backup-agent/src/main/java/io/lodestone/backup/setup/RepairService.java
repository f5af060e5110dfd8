package io.lodestone.backup.setup;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.StartHook;
import io.lodestone.restore.machine.repair.InstalledRepair;
import io.lodestone.restore.machine.repair.PausedRepair;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Turns automatic repair on, with the settings of the agent. Stateless. */
@NullMarked
final class RepairService {
  private RepairService() {}

  /**
   * Returns the hook of a cluster's member on the agent's machine. Fails with a hint if it cannot
   * be installed, or if the named member belongs to another cluster. Changes nothing.
   */
  static StartHook hookFor(AgentUnit agent, Optional<String> named, ClientOptions cluster)
      throws IOException, InterruptedException {
    MemberDescription member =
        new InstallationFinder(agent.machine())
            .forCluster(cluster.endpoints().stream().map(Endpoint::toString).toList())
            .describe(named);
    StartHook hook = Platforms.of(member.installation()).startHook(agent, member.installation());
    hook.requireInstallable();
    if (member.installation().member().wanted() && !member.installation().access().selfSigned()) {
      requireSameCluster(member.name(), LocalCluster.of(agent.machine(), member).member(), cluster);
    }
    return hook;
  }

  private static void requireSameCluster(String name, ClientOptions member, ClientOptions cluster) {
    if (cluster.endpoints().containsAll(member.endpoints())) {
      return;
    }
    Optional<ClusterId> own =
        clusterId(cluster.withEndpoints(member.endpoints()).withTls(member.tls()));
    Optional<ClusterId> backedUp = clusterId(cluster);
    if (own.isPresent() && backedUp.isPresent() && !own.equals(backedUp)) {
      throw new InvalidConfigException(
          name
              + " is a member of cluster "
              + own.get()
              + ", but these settings back up cluster "
              + backedUp.get(),
          "set up a backup of its own cluster first, and use those settings");
    }
  }

  private static Optional<ClusterId> clusterId(ClientOptions options) {
    try (EtcdConnection connection = EtcdConnection.open(options)) {
      return Optional.of(connection.clusterId());
    } catch (LodestoneException e) {
      return Optional.empty(); // A repair compares the clusters again before it changes anything.
    }
  }

  /**
   * Also saves the variables that the repository needs, unless an agent's unit has them already.
   */
  static void install(StartHook hook, String cluster, Map<String, String> environment)
      throws IOException, InterruptedException {
    AgentSettings.Cluster settings =
        AgentSettings.read(hook.agent().settings()).cluster(Optional.of(cluster));
    if (Files.notExists(hook.agent().environmentFile())) {
      List<String> unused =
          ServiceEnvironment.save(hook.agent().environmentFile(), environment, settings.keyset());
    }
    hook.install(cluster);
    for (PausedRepair paused : PausedRepair.on(hook.agent().machine())) {
      if (hook.name().equals(new InstalledRepair(paused.machine(), paused.member()).unitName())) {
        paused.delete();
      }
    }
  }
}
