package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LeaseId;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import io.lodestone.migrate.simulation.Operator.Invocation;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A simulated migration whose commands and faults a test chooses, for guards that random seeds
 * reach too rarely. One client holds a lock, and stays at the source until the test moves it.
 */
final class ScriptedMigration implements AfterEachCallback {
  static final LeaseId LEASE = new LeaseId(1);
  static final String LOCK = "lock";
  static final int TTL = 9;
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String JOURNAL = World.DIRECTORY + "/journal";

  enum Option {
    KEEP_ROLLBACK,
    RETIRE_SOURCE,
    LATE_PROOF,
    MINUTE_OF_GRACE,
    THREE_MEMBERS,
    SOURCE_PEER_PORT_CLOSED
  }

  private final Simulation simulation = new Simulation(1);
  World world;
  SimulatedEtcd source;
  SimulatedEtcd destination;

  /** The command that {@link #cutOver} has left running. */
  Invocation runner;

  private Operator operator;
  private Optional<SimulatedEtcd> clientSide = Optional.empty();
  private List<JournalEntry> entries = List.of();
  private long journalBytes;

  /** Creates the clusters and the client. No command runs yet. */
  void create(Option... options) {
    Set<Option> chosen = Set.of(options);
    int members = chosen.contains(Option.THREE_MEMBERS) ? 3 : 1;
    Setup setup =
        new Setup(
            TransferContract.Method.BY_LOG,
            chosen.contains(Option.KEEP_ROLLBACK),
            chosen.contains(Option.RETIRE_SOURCE),
            chosen.contains(Option.LATE_PROOF),
            Duration.ofMinutes(chosen.contains(Option.MINUTE_OF_GRACE) ? 1 : 0),
            new SimulatedEtcd.Settings(
                members, false, false, !chosen.contains(Option.SOURCE_PEER_PORT_CLOSED)),
            new SimulatedEtcd.Settings(members, true, true, true));
    world = new World(simulation, setup);
    source = world.source;
    destination = world.destination;
    operator = new Operator(world);
    source.grant(LEASE, TTL);
    source.put(LOCK, "", LEASE);
    moveClientTo(source);
    renew();
  }

  /** Creates the clusters, and returns as soon as the cutover command has succeeded. */
  void cutOver(Option... options) {
    create(options);
    runner = start(Command.CUTOVER);
    awaitStage(Stage.SWITCHED);
  }

  private void renew() {
    clientSide.ifPresent(side -> side.renew(LEASE));
    simulation.after(Duration.ofSeconds(TTL / 3), this::renew);
  }

  void moveClientTo(SimulatedEtcd side) {
    clientSide = Optional.of(side);
  }

  void stopClient() {
    clientSide = Optional.empty();
  }

  @CanIgnoreReturnValue
  Invocation start(Command command) {
    return operator.start(command);
  }

  /** Runs a command to its end, which must be a success. */
  void run(Command command) {
    awaitSuccess(start(command));
  }

  void awaitSuccess(Invocation invocation) {
    await(() -> !invocation.process.isRunning());
    assertThat(invocation.failure).isEmpty();
  }

  /** Runs a command to its end, which must be a failure. */
  Exception runFailing(Command command) {
    return awaitFailure(start(command));
  }

  Exception awaitFailure(Invocation invocation) {
    await(() -> !invocation.process.isRunning());
    return invocation.failure.orElseThrow(
        () -> new AssertionError(invocation.command + " has succeeded"));
  }

  void killAll() {
    List.copyOf(operator.running()).forEach(invocation -> invocation.process.kill());
  }

  void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  void await(BooleanSupplier condition) {
    if (!simulation.runUntil(condition, PATIENCE)) {
      throw new AssertionError(
          "timed out at " + stage() + ":\n" + String.join("\n", simulation.trace()));
    }
  }

  void awaitStage(Stage wanted) {
    await(() -> stage() == wanted);
  }

  /** Runs an action once, at the first step at which the condition holds. */
  void when(BooleanSupplier condition, Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    simulation.afterEachStep(
        () -> {
          if (!done.get() && condition.getAsBoolean()) {
            done.set(true);
            action.run();
          }
        });
  }

  /** Fails the test if the condition holds at any later step. */
  void forbid(String description, BooleanSupplier condition) {
    when(
        condition,
        () -> {
          throw new AssertionError(description);
        });
  }

  /** Writes a key through a fence, as someone does who disarms the alarm for a moment. */
  static void writeThroughFence(SimulatedEtcd side) {
    side.unfence();
    side.put("stray", "");
    side.fence();
  }

  /** Returns the journal as it is on disk. */
  List<JournalEntry> journal() {
    if (world.disk.size(JOURNAL) != journalBytes) {
      journalBytes = world.disk.size(JOURNAL);
      try {
        entries = directory().entriesIfBegun();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return entries;
  }

  long count(Event event) {
    return journal().stream().filter(entry -> entry.event() == event).count();
  }

  Position position() {
    return Position.of(journal());
  }

  Stage stage() {
    return position().stage();
  }

  Phase phase() {
    return MigrationState.of(journal()).phase().orElse(Phase.PREFLIGHT);
  }

  /** Returns the warnings of the status, once the running process has had time to write them. */
  String awaitWarnings() throws IOException {
    pass(3);
    return String.join("\n", directory().activity().orElseThrow().warnings());
  }

  /** Returns how often the user's "cutover", "rollback" or "retire" command has run. */
  long runsOf(String hook) {
    return simulation.trace().stream()
        .filter(line -> line.matches(" *[0-9.]+ the " + hook + " command (fails|succeeds)"))
        .count();
  }

  MigrationDirectory directory() {
    return new MigrationDirectory(
        world.disk.path(World.DIRECTORY), simulation.newProcess("status"));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    simulation.close();
  }
}
