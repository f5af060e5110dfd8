package io.lodestone.cli.backup;

import io.lodestone.api.Operation;
import io.lodestone.api.Target;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.source.BackupCatchUp;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code backup mark}, which keeps one revision of a backup, whatever the retention
 * policy says.
 */
@Command(
    name = "mark",
    mixinStandardHelpOptions = true,
    description = "Protects one revision from retention until it is unmarked.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone backup mark --repository file:/backups/prod --at 48213",
      "  lodestone backup mark --repository file:/backups/prod --at 2026-11-01T12:00:00Z"
    })
public final class BackupMarkCommand implements Callable<Ending> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final RepositoryOption repository = new RepositoryOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = {"--at", "--keep"},
      required = true,
      paramLabel = "REV|TIME",
      description = "the revision, or a time that selects it; also spelled --keep")
  private PointInTime point = new PointInTime(RecoveryTarget.NEWEST);

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (Repository opened = repository.open()) {
      Optional<Instant> time = point.target().time();
      if (time.isPresent()) {
        Lineage reaching =
            lineage.in(opened.warningTo(warning -> {})).toRead(point.target()).lineage();
        BackupCatchUp.await(opened, reaching, time.get(), Clock.systemUTC());
      }
      RepositorySource kept = lineage.in(opened).toRead(point.target());
      Lineage chosen = kept.lineage();
      long revision = kept.until().orElseThrow();
      return Runner.of(command)
          .run(
              Operation.atomic(
                  new Target.Backup(opened.location()),
                  () -> new Marks(opened.log(chosen)).add(revision, Clock.systemUTC())),
              (plan, outcome) -> print(chosen, outcome.result()));
    }
  }

  private void print(Lineage chosen, Mark mark) {
    output.print(
        new Report()
            .fact("lineage", chosen)
            .fact("markedRevision", mark.revision())
            .fact("markedAt", mark.markedAt()));
  }
}
