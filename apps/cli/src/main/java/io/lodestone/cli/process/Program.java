package io.lodestone.cli.process;

import io.lodestone.repository.state.SeenEntries;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.SettingsLocation;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** The running program, as a command sees it. It is the root of the tree of commands. */
@NullMarked
public interface Program {
  /** Returns the program that runs {@code command}. */
  static Program of(CommandSpec command) {
    // Within a nested mixin, the spec is the outer mixin's, which knows no parent.
    return (Program) command.commandLine().getCommandSpec().root().userObject();
  }

  /** Returns the signal by which the running command learns that it has to stop. */
  Shutdown shutdown();

  /** Returns where the settings of this machine's clusters are looked for. */
  SettingsLocation settingsLocation();

  /** Returns what the agents of this machine have seen stored. */
  default SeenEntries seenEntries() throws IOException {
    return SeenEntries.on(Path.of("/"), settingsLocation().environment());
  }

  /** Returns what completes the options of the running command. */
  AccessResolver access();
}
