package io.lodestone.migrate.simulation;

import com.google.common.base.Enums;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.migrate.control.MigrationControl;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.testkit.simulation.SimulatedProcess;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs commands, each in a process of its own, and follows their hints. Confined to its simulation.
 */
final class Operator {
  private final Simulation simulation;
  private final Function<SimulatedProcess, MigrationControl> controls;
  private final List<Invocation> running = new ArrayList<>();
  private Consumer<Invocation> onEnd = invocation -> {};
  private int count;
  private boolean merged;

  enum Command {
    RUN,
    CUTOVER,
    ROLLBACK,
    MERGE,
    FINISH,
    FORCE_FINISH,
    ABORT
  }

  /** One command, and what has become of it. */
  static final class Invocation {
    final Command command;
    final SimulatedProcess process;
    final MigrationControl control;
    final long begunAt;
    boolean stopped;
    boolean endedInterrupted;
    Optional<Exception> failure = Optional.empty();

    Invocation(Command command, SimulatedProcess process, MigrationControl control) {
      this.command = command;
      this.process = process;
      this.control = control;
      this.begunAt = process.nanoTime();
    }

    /** The first command that the failure's hint names. */
    Optional<Command> advice() {
      return failure.filter(LodestoneException.class::isInstance).stream()
          .flatMap(e -> ((LodestoneException) e).remedies().stream())
          .flatMap(remedy -> commandFor(remedy).stream())
          .findFirst();
    }
  }

  Operator(World world) {
    this(world.simulation, world::control);
  }

  Operator(Simulation simulation, Function<SimulatedProcess, MigrationControl> controls) {
    this.simulation = simulation;
    this.controls = controls;
  }

  static Optional<Command> commandFor(Remedy remedy) {
    return Enums.getIfPresent(Command.class, remedy.toString()).toJavaUtil();
  }

  /** Sets who is told when a command ends by itself, on the command's thread. */
  void onEnd(Consumer<Invocation> observer) {
    onEnd = observer;
  }

  /** Whether a merge was ever asked for. */
  boolean hasMerged() {
    return merged;
  }

  List<Invocation> running() {
    running.removeIf(invocation -> !invocation.process.isRunning());
    return running;
  }

  @CanIgnoreReturnValue
  Invocation start(Command command) {
    String name = command.name().toLowerCase(Locale.ROOT) + "#" + ++count;
    SimulatedProcess process = simulation.newProcess(name);
    Invocation invocation = new Invocation(command, process, controls.apply(process));
    running.add(invocation);
    merged |= command == Command.MERGE;
    simulation.trace("start " + name);
    process.start(
        () -> {
          try {
            execute(command, invocation.control);
          } catch (IOException | RuntimeException e) {
            invocation.failure = Optional.of(e);
            invocation.endedInterrupted = Thread.currentThread().isInterrupted();
          }
          simulation.trace(
              name + " ends: " + invocation.failure.map(Exception::getMessage).orElse("done"));
          onEnd.accept(invocation);
        });
    return invocation;
  }

  private static void execute(Command command, MigrationControl control)
      throws IOException, InterruptedException {
    switch (command) {
      case RUN -> control.run();
      case CUTOVER -> control.cutOver();
      case ROLLBACK -> control.rollBack(MigrationRequest.ROLLBACK);
      case MERGE -> control.rollBack(MigrationRequest.MERGE);
      case FINISH -> control.finish(MigrationRequest.FINISH);
      case FORCE_FINISH -> control.finish(MigrationRequest.FORCE_FINISH);
      case ABORT -> control.abort();
    }
  }
}
