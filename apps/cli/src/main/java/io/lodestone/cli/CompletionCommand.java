package io.lodestone.cli;

import io.lodestone.cli.process.Ending;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code completion}, which prints a script that lets a shell complete the program's
 * commands, options and files.
 */
@Command(
    name = "completion",
    mixinStandardHelpOptions = true,
    description = {
      "Prints a completion script for bash, zsh or fish.",
      "The release archive includes the same files under share/, for a system-wide install."
    },
    footerHeading = "%nExamples (install for your own user; repeat after an update):%n",
    footer = {
      "  lodestone completion bash > ~/.lodestone.bash",
      "  lodestone completion zsh > ~/.lodestone.zsh",
      "  lodestone completion fish > ~/.config/fish/conf.d/lodestone.fish",
      "",
      "For bash and zsh, also add this line to the end of ~/.bashrc or ~/.zshrc:",
      "  source ~/.lodestone.bash",
      "  source ~/.lodestone.zsh"
    })
final class CompletionCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish")
  private CompletionScript shell = CompletionScript.BASH;

  @Override
  public Ending call() {
    command.commandLine().getOut().print(shell.of(Completion.ofProgram()));
    return Ending.COMPLETE;
  }
}
