package io.lodestone.cli.hint;

import io.lodestone.api.KeyText;
import io.lodestone.api.ShellWords;
import io.lodestone.repository.deletions.AmbiguousDeletionException.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;

/** Repeats a command once for each deletion that it may have meant. */
@NullMarked
public final class CandidateCommands {
  private static final String AT = "--at";
  private static final String LINEAGE = "--lineage";

  private CandidateCommands() {}

  /**
   * Returns a hint with lines for a POSIX shell; empty if the command names its point otherwise.
   */
  public static Optional<String> of(
      List<String> arguments, CommandSpec command, List<Candidate> candidates) {
    if (!command.optionsMap().keySet().containsAll(List.of(AT, LINEAGE))) {
      return Optional.empty();
    }
    List<String> others = withoutPoint(arguments);
    return Optional.of(
        candidates.stream()
            .map(one -> "  # " + KeyText.visible(one.description()) + "\n  " + line(others, one))
            .collect(Collectors.joining("\n", "run one of these commands\n", "")));
  }

  private static String line(List<String> others, Candidate candidate) {
    return AcceptingCommand.withOptions(
        others,
        List.of(LINEAGE, candidate.lineage().toString(), AT, ShellWords.quote(candidate.at())));
  }

  private static List<String> withoutPoint(List<String> arguments) {
    List<String> kept = new ArrayList<>();
    boolean isValue = false;
    for (String argument : arguments) {
      if (kept.contains("--")) {
        kept.add(argument);
      } else if (isValue) {
        isValue = false;
      } else if (argument.equals(AT) || argument.equals(LINEAGE)) {
        isValue = true;
      } else if (!argument.equals("--latest")
          && !argument.startsWith(AT + "=")
          && !argument.startsWith(LINEAGE + "=")) {
        kept.add(argument);
      }
    }
    return kept;
  }
}
