package io.lodestone.cli;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.SettingsFile;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints the error of a wrong command line, and where to read on. */
final class UsageErrorMessages implements IParameterExceptionHandler {
  @Override
  public int handleParseException(ParameterException misuse, String[] arguments) {
    CommandLine command = misuse.getCommandLine();
    PrintWriter err = command.getErr();
    String name = command.getCommandSpec().qualifiedName();
    boolean group = !(command.getCommand() instanceof Callable);
    err.println(
        "error: "
            + (group ? unknownCommand(misuse, name, arguments) : describe(misuse, arguments)));
    Optional<String> meant = group ? meantBy(misuse, name) : Optional.empty();
    if (meant.isPresent()) {
      err.println("hint:  see 'lodestone " + meant.get() + " --help'");
      return CommandLine.ExitCode.USAGE;
    }
    boolean suggested = UnmatchedArgumentException.printSuggestions(misuse, err);
    if (!group) {
      err.println("hint:  " + hint(misuse, name));
    } else if (!suggested) {
      ShortHelp.applyTo(command);
      command.usage(err); // a short list of its commands
    }
    return CommandLine.ExitCode.USAGE;
  }

  private static Optional<String> meantBy(ParameterException misuse, String group) {
    return misuse instanceof UnmatchedArgumentException unmatched
        ? CommandSynonyms.of((group + " " + unmatched.getUnmatched().get(0)).split(" ", 2)[1])
        : Optional.empty();
  }

  private static String hint(ParameterException misuse, String name) {
    for (Throwable cause = misuse.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof LodestoneException known) {
        return Hints.of(known);
      }
    }
    if (name.equals("lodestone restore")
        && misuse instanceof UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      return "for Kubernetes objects, run 'lodestone restore objects TYPE/NAME'; for keys,"
          + " 'lodestone restore keys KEY'";
    }
    return "run '" + name + " --help' for options and examples";
  }

  private static String unknownCommand(
      ParameterException misuse, String group, String... arguments) {
    if (misuse instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
      return "there is no '" + group + " " + unmatched.getUnmatched().get(0) + "'";
    }
    return describe(misuse, arguments);
  }

  /**
   * Describes the mistake without possible passwords: the value of an unknown option, and keys in
   * an address.
   */
  private static String describe(ParameterException misuse, String... arguments) {
    if (misuse instanceof UnmatchedArgumentException unmatched && unmatched.isUnknownOption()) {
      List<String> options =
          unmatched.getUnmatched().stream()
              .filter(argument -> argument.startsWith("-"))
              .map(argument -> "'" + argument.split("=", 2)[0] + "'")
              .toList();
      return (options.size() > 1 ? "Unknown options: " : "Unknown option: ")
          + String.join(", ", options);
    }
    String place =
        SettingsFile.place(misuse.getCommandLine().getCommandSpec(), misuse.getArgSpec())
            .map(at -> " (" + at + ")")
            .orElse("");
    return RedactedAddresses.text(
        KeyText.visible(byNameInUse(misuse.getMessage(), misuse, arguments)) + place);
  }

  /** Names the option as it was typed, since picocli calls it by its longest name. */
  private static String byNameInUse(
      String message, ParameterException misuse, String... arguments) {
    if (!(misuse.getArgSpec() instanceof OptionSpec option)) {
      return message;
    }
    CommandSpec command = misuse.getCommandLine().getCommandSpec();
    return Arrays.stream(option.names())
        .filter(name -> Arrays.stream(arguments).anyMatch(a -> a.split("=", 2)[0].equals(name)))
        .findFirst()
        .or(() -> SettingsFile.name(command, option))
        .map(name -> message.replace("'" + option.longestName(), "'" + name))
        .orElse(message);
  }
}
