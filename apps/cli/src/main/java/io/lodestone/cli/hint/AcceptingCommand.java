package io.lodestone.cli.hint;

import io.lodestone.api.Harm;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.api.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Builds the command that repeats a refused one and accepts its harms. It shows no password. */
@NullMarked
public final class AcceptingCommand {
  private static final Set<String> LOGINS = Set.of("--user", "--to-user");

  private AcceptingCommand() {}

  /** Returns a line for a POSIX shell. */
  public static String of(List<String> arguments, List<Harm> harms) {
    String labels =
        harms.stream().map(harm -> harm.kind().label()).distinct().collect(Collectors.joining(","));
    return withOptions(arguments, List.of("--accept", labels));
  }

  /** Returns a line that repeats a command with more options, which must need no quotes. */
  public static String withOptions(List<String> arguments, List<String> options) {
    List<String> words = new ArrayList<>(List.of("lodestone"));
    String previous = "";
    for (String argument : arguments) {
      words.add(ShellWords.quote(redacted(previous, argument)));
      previous = argument;
    }
    int endOfOptions = words.contains("--") ? words.indexOf("--") : words.size();
    words.addAll(endOfOptions, options);
    return String.join(" ", words);
  }

  private static String redacted(String previous, String argument) {
    if (previous.equals("--password")) {
      return "***";
    }
    if (LOGINS.contains(previous)) {
      return argument.replaceFirst("(?s):.*", ":***");
    }
    int equals = argument.indexOf('=');
    if (argument.startsWith("--") && equals > 0) {
      String option = argument.substring(0, equals);
      return option + "=" + redacted(option, argument.substring(equals + 1));
    }
    return RedactedAddresses.text(argument);
  }
}
