package io.lodestone.migrate.simulation;

import com.google.common.reflect.Reflection;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.control.Backend;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.migrate.members.ClientWatch;
import io.lodestone.migrate.members.MachinePreconditions;
import io.lodestone.migrate.members.MemberProbes;
import io.lodestone.migrate.members.MemberReplacement;
import io.lodestone.migrate.run.RunContext;
import io.lodestone.migrate.run.TransferMethod;
import io.lodestone.testkit.simulation.SimulatedProcess;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Runs the real {@link MemberReplacement} on simulated members, which have no keys or leases. */
@NullMarked
record ReplacementBackend(ReplacementWorld world, SimulatedProcess process)
    implements Backend, MemberProbes {
  /** The control code asks it only for the cluster's id. */
  @Override
  public Cluster source() {
    SimulatedEtcd.Settings settings = new SimulatedEtcd.Settings(1, false, false, false);
    return new SimulatedCluster(
        new SimulatedEtcd(world.simulation, "cluster", 1, settings), process);
  }

  @Override
  public Cluster destination() {
    return source();
  }

  @Override
  public Fence fence() {
    return Reflection.newProxy(
        Fence.class,
        (proxy, method, arguments) -> {
          throw new AssertionError("a replacement has used the fence");
        });
  }

  @Override
  public boolean shareHistory(long revision) {
    return true;
  }

  @Override
  public Optional<String> lastError() {
    return Optional.empty();
  }

  /** The other checks of a real plan need a real cluster. */
  @Override
  public List<PreflightCheck> plan(MigrationOptions options)
      throws IOException, InterruptedException {
    return MachinePreconditions.problems(options.machines().orElseThrow());
  }

  @Override
  public TransferMethod method(RunContext run, boolean cutoverAtOnce) {
    return new MemberReplacement(
        run,
        new SimulatedMemberCalls(world, process),
        this,
        () -> cutoverAtOnce || run.tracker().isAsked(MigrationRequest.CUTOVER));
  }

  @Override
  public List<PreflightCheck> preflight() {
    return List.of();
  }

  @Override
  public List<PreflightCheck> alarms() {
    return List.of();
  }

  @Override
  public boolean isRunning(Endpoint member) {
    return world.members.isRunning(member.host());
  }

  @Override
  public boolean admitsStrangers(Endpoint member) {
    return false;
  }

  @Override
  public Optional<ComparisonResult> compare(Endpoint leader, Endpoint member, long revision)
      throws InterruptedException {
    process.sleep(world.upToSeconds(2));
    return Optional.of(
        new ComparisonResult(
            ComparisonResult.Proof.HASH_KV, revision, 0, List.of(), List.of(), List.of()));
  }

  @Override
  public ClientWatch watchRenewals(String side, ClientOptions members) {
    return new ClientWatch() {
      @Override
      public RemainingClients current() {
        return RemainingClients.none(side);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {}
}
