package io.lodestone.console.text;

import io.lodestone.api.Remedy;
import io.lodestone.repository.remedy.LineageRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.verdict.BackupVerdict;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Completes the hint of a backup's finding with the commands that carry it out. Stateless. */
@NullMarked
public final class RemedyCommands {
  private static final Map<Remedy, String> COMMANDS =
      Map.of(
          RepositoryRemedy.ACCEPT, "lodestone backup accept",
          RepositoryRemedy.TAKE_BASE, "lodestone backup snapshot",
          RepositoryRemedy.RUN_DRILL, "lodestone restore drill",
          RepositoryRemedy.VERIFY, "lodestone backup verify",
          RepositoryRemedy.INSPECT, "lodestone inspect",
          RepositoryRemedy.REJOIN_MEMBER, "lodestone recover --rejoin",
          RepositoryRemedy.NAME_KEYSET, "lodestone console --keyset FILE");

  private RemedyCommands() {}

  public static String hint(BackupVerdict.Finding finding) {
    String commands =
        finding.remedies().stream()
            .flatMap(remedy -> command(remedy).stream())
            .collect(Collectors.joining("; "));
    return commands.isEmpty() ? finding.hint() : finding.hint() + " (" + commands + ")";
  }

  private static Optional<String> command(Remedy remedy) {
    return remedy instanceof LineageRemedy named
        ? Optional.of(command(named.action()) + " --lineage " + named.lineage())
        : Optional.ofNullable(COMMANDS.get(remedy));
  }

  private static String command(LineageRemedy.Action action) {
    return switch (action) {
      case RESTORE -> "lodestone restore";
      case UNMARK -> "lodestone backup unmark";
      case ACCEPT -> "lodestone backup accept";
      case DROP -> "lodestone backup drop";
      case RESTORE_KEYS -> "lodestone restore keys";
      case REPLACE_CLUSTER -> "lodestone recover --replace-running";
    };
  }
}
