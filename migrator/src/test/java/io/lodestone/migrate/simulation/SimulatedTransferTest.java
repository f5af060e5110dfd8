package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.simulation.TransferContract.Method;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs the contract on the simulated transfer. */
final class SimulatedTransferTest extends TransferContract {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Simulation simulation = new Simulation(1);
  private World world;

  @FunctionalInterface
  private interface Work<T> {
    T run(SimulatedProcess process) throws IOException, InterruptedException;
  }

  @Override
  protected void cutOver(Method method, boolean sourcePeerPortOpen) {
    world =
        new World(
            simulation,
            new Setup(
                method,
                /* keepsRollback= */ true,
                /* retiresSource= */ false,
                /* provesLate= */ false,
                Duration.ZERO,
                new SimulatedEtcd.Settings(1, false, false, sourcePeerPortOpen),
                new SimulatedEtcd.Settings(1, true, false, true)));
    put(Side.SOURCE, "old");
    world.source.grant(LEASE, TTL);
    SimulatedProcess process = new Operator(world).start(Operator.Command.CUTOVER).process;
    assertThat(simulation.runUntil(() -> world.facts.cutOver, PATIENCE)).isTrue();
    simulation.runFor(Duration.ofSeconds(3));
    process.kill();
  }

  private SimulatedEtcd etcd(Side side) {
    return side == Side.SOURCE ? world.source : world.destination;
  }

  private <T> T inProcess(Work<T> work) throws Exception {
    List<T> result = new ArrayList<>();
    SimulatedProcess process = simulation.newProcess("command");
    process.start(() -> result.add(work.run(process)));
    assertThat(simulation.runUntil(() -> !process.isRunning(), PATIENCE)).isTrue();
    if (process.failure().orElse(null) instanceof Exception failure) {
      throw failure;
    }
    return Iterables.getOnlyElement(result);
  }

  @Override
  protected void put(Side side, String key) {
    assertThat(etcd(side).put(key, "")).isEqualTo(Outcome.OK);
  }

  @Override
  protected boolean has(Side side, String key) {
    return etcd(side).keys().containsKey(key);
  }

  @Override
  protected void compactDestination() {
    world.destination.compact(world.destination.revision());
  }

  @Override
  protected <T> T ask(Side side, Function<Cluster, T> requests) throws Exception {
    return inProcess(process -> requests.apply(new SimulatedCluster(etcd(side), process)));
  }

  @Override
  protected void rollBack(MigrationRequest request) throws Exception {
    inProcess(
        process -> {
          world.control(process).rollBack(request);
          return true;
        });
  }

  @Override
  protected LiveSide findLiveSide() throws Exception {
    return inProcess(process -> world.control(process).findLiveSide());
  }

  @Override
  protected List<JournalEntry> journal() throws IOException {
    return new MigrationDirectory(world.disk.path(World.DIRECTORY)).entries();
  }

  @Override
  protected void close() {
    simulation.close();
  }
}
