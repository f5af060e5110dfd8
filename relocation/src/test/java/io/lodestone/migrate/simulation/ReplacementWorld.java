package io.lodestone.migrate.simulation;

import com.google.common.reflect.Reflection;
import io.lodestone.client.ClientOptions;
import io.lodestone.migrate.Machines;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.control.MigrationControl;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineChange;
import io.lodestone.migrate.journal.MachineChange.Kind;
import io.lodestone.migrate.journal.MachineHistory;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.relocation.Layout;
import io.lodestone.relocation.SshMachines;
import io.lodestone.testkit.simulation.SimulatedDisk;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The members and machines of one simulated replacement, and their invariants. */
@NullMarked
final class ReplacementWorld {
  /** No check can protect against a crash that comes this shortly before an action. */
  private static final long RACE_NANOS = Duration.ofMillis(500).toNanos();

  enum State {
    ORIGINAL,
    HALFWAY,
    CHANGED
  }

  final Simulation simulation;
  final SimulatedDisk disk;
  final List<String> oldNames;
  final List<String> newNames;
  final SimulatedMembers members;

  /** What has really happened to each change. */
  final Map<MachineChange, State> states = new LinkedHashMap<>();

  /** The changes that have failed, or whose undo has, and that have not succeeded since. */
  final Set<MachineChange> failed = new HashSet<>();

  /** The changes whose own machine was down at an attempt, and that have not succeeded since. */
  final Set<MachineChange> foundDown = new HashSet<>();

  /** The machines that run, but that ssh cannot reach. */
  final Set<String> withoutSsh = new HashSet<>();

  /** The control planes that report no member, as if theirs ran on another machine. */
  final Set<String> withoutMember = new HashSet<>();

  /** The {@code etcd-servers} in each API server's manifest. */
  final Map<String, String> manifests = new HashMap<>();

  int failingChanges;
  int lostAnswers;
  int crashes;
  int leaderMoves;
  boolean clientStays;
  boolean clientAtNewMembers;
  boolean backupIsBroken;
  boolean forced;

  private final boolean keepsRollback;
  private long racesUntil;

  ReplacementWorld(Simulation simulation) {
    this.simulation = simulation;
    disk = new SimulatedDisk(simulation);
    oldNames = oneIn(4) ? List.of("old1") : List.of("old1", "old2", "old3");
    newNames = oneIn(6) ? List.of("new1") : List.of("new1", "new2", "new3");
    members = new SimulatedMembers(oldNames, newNames);
    keepsRollback = oneIn(2);
    clientStays = oneIn(4);
    backupIsBroken = oneIn(6);
    for (Kind kind : Kind.values()) {
      List<String> names =
          switch (kind) {
            case START_MEMBER, START_AGENT, WRITE_FINAL_MEMBERS, ENABLE_REPAIR -> newNames;
            case MOVE_API_SERVER, MOVE_AGENT, RETIRE_MEMBER, DISABLE_REPAIR -> oldNames;
            case UPDATE_KUBEADM_CONFIG -> oldNames.subList(0, 1);
          };
      names.forEach(name -> states.put(new MachineChange(kind, name), State.ORIGINAL));
    }
  }

  boolean oneIn(int cases) {
    return simulation.random().nextInt(cases) == 0;
  }

  Duration upToSeconds(int seconds) {
    return Duration.ofMillis(simulation.random().nextInt(seconds * 1_000));
  }

  void crash(String machine) {
    members.crash(machine);
    crashes++;
    racesUntil = simulation.nanoTime() + RACE_NANOS;
  }

  boolean answersSsh(String machine) {
    return !members.isDown(machine) && !withoutSsh.contains(machine);
  }

  private void recordAttempt(MachineChange change) {
    if (members.isDown(change.member())) {
      foundDown.add(change);
    }
  }

  void requireUnlessJustCrashed(boolean condition, String violation) {
    requireUnless(
        simulation.nanoTime() < racesUntil, "a member had just crashed", condition, violation);
  }

  private void requireUnless(boolean excused, String reason, boolean condition, String violation) {
    if (!condition) {
      require(excused, violation);
      simulation.excuse(violation + ": " + reason);
    }
  }

  /** The real control code, as a command in {@code process} uses it. */
  MigrationControl control(SimulatedProcess process) {
    MigrationBuilder builder =
        Migration.builder(endpoints(oldNames), endpoints(newNames))
            .directory(disk.path(process, World.DIRECTORY))
            .byMembers(newNames.stream().map(SimulatedMembers::spec).toList())
            .machines(machines(process))
            .leaseGrace(Duration.ofSeconds(1))
            .timeout(Duration.ofSeconds(8));
    MigrationOptions options = (keepsRollback ? builder.keepRollback() : builder).options();
    HookRunner noShell =
        new HookRunner(options.directory(), Map.of(), options.settings().timeout());
    return new MigrationControl(
        new ClientSwitches(options, noShell, Optional.empty()),
        MigrationListener.SILENT,
        () -> new ReplacementBackend(this, process),
        process);
  }

  Layout layout() {
    return new Layout(
        ClientOptions.of(endpoints(oldNames).split(",", -1)),
        oldNames,
        newNames.stream()
            .map(
                name ->
                    new Layout.Target(
                        name,
                        name,
                        URI.create("http://" + name + ":2380"),
                        URI.create("http://" + name + ":2379")))
            .toList(),
        Optional.empty(),
        /* newCluster= */ false);
  }

  /** The real code above simulated hosts. The invariants need to know which changes have failed. */
  private Machines machines(SimulatedProcess process) {
    Machines real = new SshMachines(layout(), new SimulatedHosts(this, process), process);
    return Reflection.newProxy(
        Machines.class,
        (proxy, method, arguments) -> {
          Optional<MachineChange> change =
              arguments != null && arguments[0] instanceof MachineChange one
                  ? Optional.of(one)
                  : Optional.empty();
          change.ifPresent(this::recordAttempt);
          try {
            Object result = method.invoke(real, arguments);
            if (method.getReturnType() == void.class) {
              change.ifPresent(failed::remove);
              change.ifPresent(foundDown::remove);
            }
            return result;
          } catch (InvocationTargetException e) {
            if (e.getTargetException() instanceof Exception) {
              change.ifPresent(failed::add);
              change.ifPresent(this::recordAttempt);
            }
            throw e.getTargetException();
          }
        });
  }

  private static String endpoints(List<String> names) {
    return names.stream().map(name -> name + ":2379").collect(Collectors.joining(","));
  }

  List<JournalEntry> journal() {
    try {
      return new MigrationDirectory(disk.path(World.DIRECTORY)).entriesIfBegun();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Stage stage() {
    return Position.of(journal()).stage();
  }

  /** Runs after each change of a machine or of the membership. */
  void checkInvariants() {
    List<State> apiServers =
        oldNames.stream()
            .map(name -> new MachineChange(Kind.MOVE_API_SERVER, name))
            .filter(change -> !(forced && foundDown.contains(change)))
            .map(states::get)
            .toList();
    require(Collections.frequency(apiServers, State.HALFWAY) <= 1, "two API servers are down");
    boolean oldGone = Collections.disjoint(members.names(), oldNames);
    boolean newGone = Collections.disjoint(members.names(), newNames);
    for (String name : oldNames) {
      MachineChange change = new MachineChange(Kind.MOVE_API_SERVER, name);
      State state = states.get(change);
      requireUnless(
          forced && foundDown.contains(change),
          "forced while its machine was down",
          (!oldGone || state == State.CHANGED) && (!newGone || state == State.ORIGINAL),
          "an API server points only at removed members");
      require(
          members.names().contains(name)
              || withoutMember.contains(name)
              || states.get(new MachineChange(Kind.DISABLE_REPAIR, name)) == State.CHANGED,
          "a removed member still repairs itself");
    }
    requireUnless(
        forced,
        "forced",
        members.names().containsAll(oldNames) || !(clientStays || backupIsBroken),
        "an old member is removed although it is needed");
  }

  /** Runs before a member is removed. */
  void checkRemoval() {
    requireUnless(
        forced,
        "forced",
        stage() != Stage.REMOVING_NEW_MEMBERS || !clientAtNewMembers,
        "a new member is removed under its clients");
  }

  /** Reads the whole journal, since a step that was skipped may have been made up for. */
  void checkSkips() {
    require(
        forced
            || journal().stream()
                .filter(entry -> entry.event() == Event.SKIPPED_MACHINE)
                .noneMatch(entry -> entry.fact("change").equals(Kind.MOVE_API_SERVER.name())),
        "an API server is skipped without force");
  }

  void checkEnd() {
    checkSkips();
    boolean done = stage() == Stage.DONE;
    require(
        members.names().equals(Set.copyOf(done ? newNames : oldNames)),
        "the members at the end are " + members.names());
    MachineHistory history = MachineHistory.of(journal());
    states.forEach(
        (change, state) -> {
          boolean skipped = history.endsWith(change, Event.SKIPPED_MACHINE);
          boolean needsForce =
              change.kind() == Kind.MOVE_API_SERVER || change.kind() == Kind.UPDATE_KUBEADM_CONFIG;
          require(
              !skipped || (failed.contains(change) && (forced || !needsForce)),
              "a step is skipped without a reason: " + change);
          if (skipped) {
            simulation.excuse("a machine is left as it is: its step was reported as skipped");
          }
          require(
              skipped || state == (done ? State.CHANGED : State.ORIGINAL),
              "a machine is left " + state + ": " + change);
        });
  }

  /** Ends the simulation. A throwable would end only the process that calls this. */
  void require(boolean condition, String violation) {
    if (!condition) {
      simulation.after(
          Duration.ZERO,
          () -> {
            throw new AssertionError(violation);
          });
    }
  }
}
