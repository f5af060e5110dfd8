package io.lodestone.restore.repair;

import static io.lodestone.restore.repair.RepairDecision.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.recover.EventSequence;
import io.lodestone.restore.recover.EventSequence.Event;
import io.lodestone.restore.recover.ModelCluster;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.SimulatedEnvironment;
import io.lodestone.restore.recover.SimulatedMachine;
import io.lodestone.restore.recover.SimulatedStart;
import io.lodestone.restore.recover.SimulatedWorld;
import io.lodestone.restore.state.RejoinJournal;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;

/**
 * Runs the real repair on the first machine of a simulated cluster, in situations that a test sets
 * up.
 */
public abstract class RepairFixture {
  public final Simulation simulation = new Simulation(0);

  /** What the repairs have told their listener, each line beginning with its kind. */
  final List<String> told = new ArrayList<>();

  /** What happens once, when a repair reaches the step of that name. */
  final Map<String, Event> atStep = new HashMap<>();

  public SimulatedWorld world;
  EventSequence events;
  public ModelCluster cluster;
  public SimulatedMachine machine;
  SimulatedStart starting;
  boolean bucketIsAway;
  boolean bucketIsReadOnly;

  private static final class Interrupted extends Error {
    private static final long serialVersionUID = 1L;
  }

  @AfterEach
  void endSimulation() {
    simulation.close();
  }

  /** Starts a cluster with revision 2, on which no repair has run yet. */
  public void startWithoutBackup(int size) throws IOException {
    world = new SimulatedWorld(simulation, size);
    events = new EventSequence(world);
    events.stopFaults();
    world.witness =
        new SimulatedWorld.Witness() {
          @Override
          public void comparingVoters() {
            reach("COMPARE");
          }
        };
    events.startEmpty();
    events.write();
    cluster = events.truth.inService();
    machine = member(0);
    starting = new SimulatedStart(world, machine);
  }

  void start(int size) throws Exception {
    startWithoutBackup(size);
    events.backUpUndisturbed();
  }

  public SimulatedMachine member(int index) {
    return world.sites.get(0).get(index);
  }

  public void stop(int index) {
    member(index).stop();
    world.settle();
  }

  /** Restarts the member, so that the repair's journal knows its data. */
  void restart() throws Exception {
    stop(0);
    assertThat(boot()).isEqualTo(START);
  }

  void wipe() throws IOException {
    events.lose(machine, "is wiped");
  }

  void corrupt() throws IOException {
    events.lose(machine, "is corrupt");
  }

  Optional<Copy> data() {
    return machine.copyIn(machine.dataDirectory());
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(machine.disk.path(path).getParent());
    Files.writeString(machine.disk.path(path), text);
  }

  void mountDataVolume() throws IOException {
    write("/proc/self/mountinfo", "1 1 8:1 / /var/lib/etcd rw\n");
  }

  /** Backs up the cluster that runs on the machine now. */
  void backUp() throws Exception {
    events.truth.putIntoService(data().orElseThrow().cluster);
    assertThat(events.backUpUndisturbed()).isTrue();
  }

  Optional<RejoinJournal> rejoinJournal() throws Exception {
    SimulatedProcess process = simulation.newProcess("test");
    try (StateDirectory state =
        StateDirectory.open(machine.seenBy(process), process, Duration.ZERO)) {
      return state.rejoinJournal();
    }
  }

  RepairSite site() throws IOException {
    SimulatedProcess process = simulation.newProcess("test");
    RepairSite site =
        new RepairSite(machine.seenBy(process), machine.installation(), process, false);
    site.load();
    return site;
  }

  @CanIgnoreReturnValue
  StartupRepair.Result repair() throws IOException, InterruptedException {
    SimulatedProcess process = simulation.newProcess("repair");
    return new StartupRepair(
            machine.seenBy(process),
            starting,
            new SimulatedEnvironment(world, process, Duration.ZERO))
        .run(this::backup, new Listener());
  }

  RecoverySource backup() throws IOException {
    if (bucketIsAway) {
      throw new IOException("the bucket is away");
    }
    Runnable beforeChange =
        () -> {
          if (bucketIsReadOnly) {
            throw new LodestoneException("access denied", "allow writes");
          }
        };
    return world.backup(beforeChange, Optional.empty(), Optional.empty(), Duration.ZERO);
  }

  /** Runs the repair, and then etcd. */
  @CanIgnoreReturnValue
  RepairDecision boot() throws Exception {
    RepairDecision action = repair().action();
    machine.start();
    world.settle();
    return action;
  }

  void interruptRepairAt(String step) {
    atStep.put(
        step,
        () -> {
          throw new Interrupted();
        });
    assertThrows(Interrupted.class, this::repair);
  }

  /**
   * Expects a refusal that blocks the start, and leaves the data and the cluster's members alone.
   */
  @CanIgnoreReturnValue
  LodestoneException assertRefused(String reason) {
    Optional<Copy> before = data();
    int earlier = told.size();
    LodestoneException refusal = assertThrows(LodestoneException.class, this::repair);
    assertThat(refusal).hasMessageContaining(reason);
    assertThat(data()).isEqualTo(before);
    assertThat(told.subList(earlier, told.size()))
        .contains("blocked")
        .doesNotContain("step REMOVE");
    return refusal;
  }

  List<String> told(String kind) {
    return told.stream().filter(line -> line.startsWith(kind)).toList();
  }

  private void reach(String step) {
    told.add("step " + step);
    try {
      if (atStep.containsKey(step)) {
        atStep.remove(step).happen();
      }
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private final class Listener implements RepairListener {
    @Override
    public void step(Step step, String host) {
      reach(step.name());
    }

    @Override
    public void rejoinStep(RejoinStep step) {
      reach(step.name());
    }

    @Override
    public void repaired(RepairNote note) {
      reach("REPORT");
      told.add("repaired " + note.text());
    }

    @Override
    public void repairNotRecorded(RepairNote note) {
      told.add("unrecorded " + note.text());
    }

    @Override
    public void startBlocked() {
      told.add("blocked");
    }

    @Override
    public void startFailing(RepairNote note, List<? extends Remedy> remedies) {
      told.add("failing " + note.text() + " " + remedies);
    }

    @Override
    public void warning(String text) {
      told.add("warning " + text);
    }
  }
}
