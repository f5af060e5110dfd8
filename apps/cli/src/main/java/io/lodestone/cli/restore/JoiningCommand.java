package io.lodestone.cli.restore;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.hint.AcceptingCommand;
import io.lodestone.restore.OtherPointException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Builds the command that repeats a refused restore of a member at the point of its peers. */
@NullMarked
final class JoiningCommand {
  private static final Set<String> POINT =
      Set.of("--at", "--to-revision", "--to-time", "--lineage");

  private JoiningCommand() {}

  /** Returns the refusal with that command at the end of its hint. */
  static LodestoneException addTo(OtherPointException refusal, List<String> arguments) {
    List<String> kept = new ArrayList<>();
    String previous = "";
    for (String argument : arguments) {
      if (!POINT.contains(previous)
          && !POINT.contains(argument.split("=", 2)[0])
          && !argument.equals("--latest")) {
        kept.add(argument);
      }
      previous = argument;
    }
    kept.addAll(List.of("--lineage", refusal.lineage()));
    String command =
        AcceptingCommand.withOptions(kept, List.of("--at", Long.toString(refusal.revision())));
    return new LodestoneException(refusal.getMessage(), refusal.hint() + ": " + command, refusal);
  }
}
