package io.lodestone.cli.restore;

import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.restore.RestoreListener;
import io.lodestone.restore.users.UserChanges;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Shows a restore on standard error: its warnings, and one progress bar at a time. Commands
 * override the events that they show.
 */
@NullMarked
public class RestoreDisplay implements RestoreListener, AutoCloseable {
  private final Consumer<String> warnings;
  private final PrintWriter err;
  private final Set<String> shownOfUsers = new HashSet<>();
  private Optional<ProgressDisplay> bar = Optional.empty();

  public RestoreDisplay(CommandSpec command) {
    this.warnings = RepositoryOption.warningsOf(command);
    this.err = command.commandLine().getErr();
  }

  @Override
  public final void warning(String text) {
    warnings.accept(text);
  }

  @Override
  public final boolean wantsUsers() {
    return true;
  }

  @Override
  public void usersCompared(UserChanges changes) {
    changes.describe().stream()
        .filter(shownOfUsers::add)
        .forEach(line -> err.println("users: " + line));
    err.flush();
  }

  /** Ends the present bar, and begins one as {@link ProgressDisplay#of} does. */
  public final void beginBar(String task, String unit, long unitSize) {
    close();
    bar = Optional.of(ProgressDisplay.of(task, unit, unitSize));
  }

  public final void show(long done) {
    bar.ifPresent(shown -> shown.at(done));
  }

  final void show(long done, long total) {
    bar.ifPresent(shown -> shown.at(done, total));
  }

  @Override
  public final void close() {
    bar.ifPresent(ProgressDisplay::close);
    bar = Optional.empty();
  }
}
