package io.lodestone.migrate.simulation;

import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.ClientSwitch;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.ProxyFleet;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.control.MigrationControl;
import io.lodestone.migrate.fence.Fence;
import io.lodestone.testkit.simulation.SimulatedDisk;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The clusters, the disk and the clients of one simulated migration. Confined to its simulation.
 */
final class World {
  static final String DIRECTORY = "/migration";

  final Simulation simulation;
  final Setup setup;
  final SimulatedEtcd source;
  final SimulatedEtcd destination;
  final SimulatedDisk disk;
  final Clients clients;
  final Facts facts = new Facts();

  /** How often the user's commands will still fail. */
  int failingHooks;

  /** Whether the disk refuses what a recording needs. */
  boolean diskIsFull;

  /** The last revision that a recording receives. */
  long recordingStopsAt = Long.MAX_VALUE;

  /** How long it takes to revoke the source's surplus leases after a rollback. */
  Optional<Duration> cleanUpTime = Optional.empty();

  /** Whether the next command is started with a way to retire the source. */
  boolean retiresSource;

  /** What the next command is told of the fence. Without {@link #otherFence}, it is an alarm. */
  FenceKind fence = FenceKind.ALARM;

  Optional<Fence> otherFence = Optional.empty();
  Optional<ProxyFleet> proxies = Optional.empty();

  /** Runs on the migration's thread whenever a method begins to seed. */
  Runnable beforeSeed = () -> {};

  /** The last process that has taken the migration's steps itself. */
  Optional<SimulatedProcess> runner = Optional.empty();

  /** What has really happened, whatever the journal says. */
  static final class Facts {
    /** Whether a client was ever sent to the destination. */
    boolean cutOver;

    boolean sourceRetired;
    boolean compacted;

    /** Whether the destination has a user that the source lacks. */
    boolean addedUser;

    /** How often the source's Raft index was raised, without which old tokens hang there. */
    int indexRaises;

    boolean diskHasFailed;

    /** Whether a restart has made a cluster forget checkpoints that it did not persist. */
    boolean forgotHolds;

    /** When the last fault of a cluster ends. */
    long clustersSoundAt;
  }

  World(Simulation simulation, Setup setup) {
    this.simulation = simulation;
    this.setup = setup;
    this.retiresSource = setup.retiresSource();
    this.source = new SimulatedEtcd(simulation, "source", 1, setup.source());
    this.destination = new SimulatedEtcd(simulation, "destination", 2, setup.destination());
    this.disk = new SimulatedDisk(simulation);
    this.clients = new Clients(this);
    destination.addPlaceholders();
  }

  RandomGenerator random() {
    return simulation.random();
  }

  /** A random duration in {@code [least, most]} seconds. */
  Duration seconds(double least, double most) {
    return Duration.ofMillis((long) (1_000 * random().nextDouble(least, most)));
  }

  /** The real control code, as a command in {@code process} uses it. */
  MigrationControl control(SimulatedProcess process) {
    MigrationBuilder builder =
        Migration.builder("source:2379", "destination:2379")
            .directory(disk.path(process, DIRECTORY))
            .toRunning()
            .fence(fence)
            .leaseGrace(setup.grace())
            .timeout(Duration.ofSeconds(30));
    if (setup.keepsRollback()) {
      builder.keepRollback();
    }
    if (retiresSource) {
      builder.retirement(() -> runHook(process, "retire", this::retireSource));
    }
    proxies.ifPresent(builder::proxies);
    MigrationOptions options = builder.options();
    HookRunner noShell =
        new HookRunner(options.directory(), Map.of(), options.settings().timeout());
    return new MigrationControl(
        new ClientSwitches(options, noShell, Optional.of(new Switch(process))),
        MigrationListener.SILENT,
        () -> new SimulatedBackend(this, process),
        process);
  }

  private void retireSource() {
    facts.sourceRetired = true;
    source.stop();
  }

  private void runHook(SimulatedProcess process, String name, Runnable effect)
      throws InterruptedException {
    process.step();
    process.sleep(seconds(0.01, 0.3));
    boolean fails = failingHooks > 0;
    if (!fails || random().nextBoolean()) {
      effect.run();
    }
    simulation.trace("the " + name + " command " + (fails ? "fails" : "succeeds"));
    process.step();
    if (fails) {
      failingHooks--;
      throw new LodestoneException("the " + name + " command exited with code 1", "fix it");
    }
  }

  private final class Switch implements ClientSwitch {
    private final SimulatedProcess process;

    Switch(SimulatedProcess process) {
      this.process = process;
    }

    @Override
    public void toDestination() throws InterruptedException {
      runHook(process, "cutover", () -> clients.sendTo(destination));
    }

    @Override
    public void toSource() throws InterruptedException {
      runHook(process, "rollback", () -> clients.sendTo(source));
    }
  }

  /** Whether both clusters have had the same revisions up to this one. */
  boolean shareHistory(long revision) {
    int changes = (int) revision - 1;
    return source.history().size() >= changes
        && destination.history().size() >= changes
        && source.history().subList(0, changes).equals(destination.history().subList(0, changes));
  }
}
