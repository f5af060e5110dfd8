package io.lodestone.cli.backup;

import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.BackupRollback;
import io.lodestone.repository.BackupVerdict;
import io.lodestone.repository.ConfiguredCluster;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.SeenEntry;
import io.lodestone.repository.state.SeenEntries;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code backup accept}, by which a person settles a loss of data or of a backup. */
@Command(
    name = "accept",
    mixinStandardHelpOptions = true,
    description = {
      "Accepts the cluster's current state after it lost data or its backup had to"
          + " start over.",
      "The verdict stops reporting the loss, and restores use the newest lineage"
          + " without asking.",
      "Also accepts a known difference between the backup and a snapshot, and revisions"
          + " that were read from a diverged member.",
      "If this machine has noticed a rollback of the backup, accepts the older state.",
      "If several lineages of the cluster may be in use, records that it is the one of --lineage.",
      "Deletes nothing: you can still restore the earlier lineage by time or with" + " --lineage."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup accept --repository file:/backups/prod")
public final class BackupAcceptCommand implements Callable<Ending> {

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (Repository opened = repository.open()) {
      Lineage chosen = lineage.choose(opened);
      List<BackupVerdict.Finding> before = opened.verdict(chosen).findings();
      opened.accept(chosen);
      List<Lineage> replaced = opened.successions().recordChoice(chosen, Instant.now());
      List<BackupVerdict.Finding> after = opened.verdict(chosen).findings();
      Report report = new Report().fact("lineage", chosen).list("accepted").list("remaining");
      for (BackupVerdict.Finding found : before) {
        String list = after.contains(found) ? "remaining" : "accepted";
        report.row(list, "kind", found.kind().label(), list, found.text());
      }
      for (Lineage other : replaced) {
        report.row("accepted", "kind", "succession", "accepted", "it replaces lineage " + other);
      }
      acceptRollback(opened)
          .ifPresent(
              found -> report.row("accepted", "kind", "rolled_back", "accepted", found.text()));
      output.print(report);
      return Ending.COMPLETE;
    }
  }

  private Optional<BackupRollback> acceptRollback(Repository opened) throws IOException {
    SeenEntries memory = SeenEntries.here();
    Optional<SeenEntry> seen =
        memory.find(opened.location(), repository.cluster().flatMap(ConfiguredCluster::name));
    Optional<BackupRollback> found =
        seen.isPresent()
            ? opened.rollbackCheck(Clock.systemUTC()).find(seen.get())
            : Optional.empty();
    if (found.isPresent()) {
      memory.forget(found.get().missing());
    }
    return found;
  }
}
