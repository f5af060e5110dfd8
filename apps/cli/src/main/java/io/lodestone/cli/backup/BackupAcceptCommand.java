package io.lodestone.cli.backup;

import io.lodestone.api.Outcome;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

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
      "Accepts the loss of older points that need a damaged object.",
      "If this machine has noticed a rollback of the backup, accepts the older state.",
      "If several lineages of the cluster may be in use, records that it is the one of --lineage.",
      "Deletes nothing: you can still restore the earlier lineage by time or with" + " --lineage."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup accept --repository file:/backups/prod")
public final class BackupAcceptCommand implements Callable<Ending> {

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      AcceptFindings accept =
          new AcceptFindings(
              opened,
              lineage.choose(opened),
              Optional.of(Program.of(command).seenEntries()),
              repository.cluster().flatMap(ConfiguredCluster::name),
              Clock.systemUTC());
      return Runner.of(command).run(accept, this::print);
    }
  }

  private void print(AcceptFindings.Planned plan, Outcome<AcceptFindings.Result> outcome) {
    Report report =
        new Report().fact("lineage", plan.verdict().lineage()).list("accepted").list("remaining");
    for (BackupVerdict.Finding found : plan.verdict().findings()) {
      String list = outcome.result().remaining().contains(found) ? "remaining" : "accepted";
      report.row(list, "kind", found.kind().label(), list, found.text());
    }
    for (Lineage other : outcome.result().replaced()) {
      report.row("accepted", "kind", "succession", "accepted", "it replaces lineage " + other);
    }
    plan.rollback()
        .ifPresent(
            found -> report.row("accepted", "kind", "rolled_back", "accepted", found.text()));
    output.print(report.shortfalls(outcome.shortfalls()));
  }
}
