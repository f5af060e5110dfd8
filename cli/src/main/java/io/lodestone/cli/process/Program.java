package io.lodestone.cli.process;

import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** The running program, as a command sees it. It is the root of the tree of commands. */
@NullMarked
public interface Program {
  /** Returns the program that runs {@code command}. */
  static Program of(CommandSpec command) {
    return (Program) command.root().userObject();
  }

  /** Returns the signal by which the running command learns that it has to stop. */
  Shutdown shutdown();
}
