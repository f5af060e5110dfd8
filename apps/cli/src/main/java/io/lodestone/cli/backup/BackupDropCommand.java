package io.lodestone.cli.backup;

import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositoryDescription.LineageDescription;
import io.lodestone.repository.SeenEntry;
import io.lodestone.repository.state.SeenEntries;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code backup drop}, which deletes a history that has ended. */
@Command(
    name = "drop",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes an entire lineage that is no longer being written. Retention never does" + " this.",
      "Without --yes it only shows what would be deleted. A lineage with marked revisions is refused."
    },
    footerHeading = "%nExample:%n",
    footer =
        "  lodestone backup drop --repository file:/backups/prod --lineage cdf818194e3a8c32-1 --yes")
public final class BackupDropCommand implements Callable<Ending> {

  @Spec private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--lineage",
      required = true,
      paramLabel = "ID",
      description = "the lineage to delete, as shown by 'backup list'")
  private String lineage = "";

  @Option(names = "--yes", description = "really delete it; this cannot be undone")
  private boolean confirmed;

  @Override
  public Ending call() throws IOException {
    Clock clock = Clock.systemUTC();
    try (Repository opened = repository.open()) {
      Lineage chosen = opened.resolver(clock).naming(Optional.of(lineage)).current();
      opened.requireDroppable(chosen, clock);
      Report report = describe(opened.describe(chosen));
      if (confirmed) {
        report.fact("objectsDeleted", opened.drop(chosen, clock));
        forget(opened, chosen);
      }
      output.print(report.fact("dropped", confirmed));
      if (!confirmed) {
        command
            .commandLine()
            .getErr()
            .println("hint:  nothing was deleted; add --yes to delete this lineage");
      }
      return Ending.COMPLETE;
    }
  }

  private static Report describe(LineageDescription dropped) {
    Report report = new Report().fact("lineage", dropped.lineage()).list("restorable");
    report.fact("objects", dropped.objects()).fact("size", new Report.Size(dropped.storedBytes()));
    dropped.ranges().forEach(range -> BackupDescribeCommand.addRestorable(report, range));
    return report;
  }

  /** The loss of a lineage that a person has dropped is no rollback. */
  private void forget(Repository opened, Lineage dropped) throws IOException {
    SeenEntries memory = SeenEntries.here();
    Optional<SeenEntry> seen =
        memory.find(opened.location(), repository.cluster().flatMap(ConfiguredCluster::name));
    if (seen.isPresent() && seen.get().lineage().equals(dropped)) {
      memory.forget(seen.get());
    }
  }
}
