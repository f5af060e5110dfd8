package io.lodestone.cli.migrate;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Outcome;
import io.lodestone.api.Remedy;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationBuilder;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationReport.PhaseTime;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Implements {@code migrate status}, which shows the state of a migration. It reads the migration's
 * journal and the numbers of the running process. It asks the clusters only if there is no journal.
 */
@Command(
    name = "status",
    modelTransformer = MigrateStatusCommand.OptionsOfRun.class,
    mixinStandardHelpOptions = true,
    description = {
      "Shows the phase of a migration, and how far the destination lags behind.",
      "Includes the duration of each phase and the replay rate. If the directory is lost, works out"
          + " from both clusters which side is live."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone migrate status --config migration.yaml --output json")
public final class MigrateStatusCommand implements Callable<Ending> {
  /** If the default directory exists, it is meant, whatever the default file says. */
  @Mixin
  private final MigrateOptions settings =
      new MigrateOptions(
          Optional.of(MigrationFileOption.DEFAULT_FILE)
              .filter(any -> Files.notExists(MigrationBuilder.DEFAULT_DIRECTORY)));

  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    MigrationDirectory opened = new MigrationDirectory(settings.directory.path());
    if (opened.entriesIfBegun().isEmpty() && !settings.destination.given().endpoints().isEmpty()) {
      throw withoutJournal(opened, settings.builder().build().findLiveSide());
    }
    Instant asked = Instant.ofEpochMilli(ManagementFactory.getRuntimeMXBean().getStartTime());
    Optional<MigrationActivity> activity = opened.awaitActivityAfter(asked);
    List<JournalEntry> entries = opened.entries();
    MigrationReport journal = MigrationReport.of(entries);
    Report report = report(journal, activity.isPresent());
    report.fact("liveSide", Position.of(entries).liveSide());
    opened
        .failedSwitch()
        .ifPresent(
            failure ->
                report.fact(
                    "failedSwitch",
                    failure.description() + "; " + Hints.of(failure.hint(), failure.remedies())));
    Optional<MigrationStatus> status = opened.status();
    if (status.isPresent()) {
      add(report, status.get());
    }
    ActivityFacts.add(report, activity);
    opened.warnings().forEach(warning -> report.row("warnings", "warning", warning));
    output.print(report);
    return Ending.COMPLETE;
  }

  private static LodestoneException withoutJournal(MigrationDirectory directory, LiveSide found) {
    if (found.finding() == LiveSide.Finding.NOT_CUT_OVER) {
      return new LodestoneException(
          "no migration found in " + directory + ": it has not started yet, and the source is live",
          "if you have just started it, try again in a few seconds; otherwise check the directory");
    }
    return new LodestoneException(
            "no migration found in " + directory + "; " + found.summary(), found.hint())
        .remediedBy(found.remedies().toArray(Remedy[]::new));
  }

  /** The report of the other commands, whose text leaves the table of phases to this one. */
  static Report report(Outcome<MigrationReport> outcome) {
    return report(outcome.result(), false).omitFromText("phases").shortfalls(outcome.shortfalls());
  }

  private static Report report(MigrationReport told, boolean running) {
    MigrationState state = told.state();
    Report report = new Report().detail("source", state.source().orElse("-"));
    report.fact("phase", state.phase().<Object>map(phase -> name(phase, told)).orElse("-"));
    state
        .outcome()
        .ifPresentOrElse(
            outcome -> report.fact("outcome", outcome.name()), () -> report.detail("outcome", "-"));
    report.fact("sourceIsFenced", state.fenced());
    state.seeded().ifPresent(revision -> report.fact("seededRevision", revision));
    state.finalRevision().ifPresent(revision -> report.fact("finalRevision", revision));
    told.rehearsedMillis().ifPresent(millis -> report.fact("rehearsedMillis", millis));
    told.proof().ifPresent(proof -> report.fact("proof", proof));
    // These would hide the restart of an API server.
    if (!told.changesMachines() || !told.sameCluster()) {
      told.writersWaitedMillis().ifPresent(millis -> report.fact("writersWaitedMillis", millis));
      told.rollbackWaitedMillis().ifPresent(millis -> report.fact("rollbackWaitedMillis", millis));
    }
    told.rollbackReplayMillis().ifPresent(millis -> report.fact("rollbackReplayMillis", millis));
    told.lastRefusal().ifPresent(message -> report.fact("lastRefusal", message));
    told.lastFailure().ifPresent(message -> report.fact("lastFailure", message));
    report.fact("clientsMayMove", told.clientsMayMove());
    if (told.clientsMayMove()) {
      if (!told.changesMachines()) {
        report.fact(
            "reminder",
            told.sameCluster()
                ? "give the backup agent the new members' endpoints"
                : Migration.BACKUP_REMINDER);
      }
      report.fact("sourceIsRetired", told.sourceRetired());
      if (state.outcome().isEmpty()) {
        report.fact("next", nextStep(told));
      }
    } else if (state.isRolledBack() && !told.sameCluster()) {
      report.fact(
          "reminder",
          "move every client back to the source: the destination refuses writes, and serves old values");
    }
    told.leftToDo().forEach(step -> report.row("leftToDo", "skippedStep", step));
    report.list("phases");
    for (PhaseTime phase : told.phases()) {
      boolean current =
          running
              && state.outcome().isEmpty()
              && phase.equals(told.phases().get(told.phases().size() - 1));
      report.row(
          "phases",
          "phase",
          name(phase.phase(), told),
          "begun",
          phase.begun(),
          "millis",
          current ? Duration.between(phase.begun(), Instant.now()).toMillis() : phase.millis());
    }
    return report;
  }

  /** One cluster has nothing to copy back, so people are told what that phase waits for. */
  private static Report.Worded name(Phase phase, MigrationReport told) {
    boolean onlyWaits = phase == Phase.REVERSE_SYNC && told.sameCluster();
    return new Report.Worded(phase.name(), onlyWaits ? "waiting for the finish" : phase.name());
  }

  private static String nextStep(MigrationReport told) {
    String move =
        told.sameCluster()
            ? "give every client the new members' addresses"
            : "keep 'migrate run' running, and move the clients that 'migrate status' lists";
    return told.state().phase().equals(Optional.of(Phase.REVERSE_SYNC))
        ? move + "; then run 'migrate finish'"
        : move;
  }

  private static void add(Report report, MigrationStatus status) {
    report
        .fact("sourceRevision", status.sourceRevision())
        .fact("destinationRevision", status.destinationRevision())
        .fact("lagRevisions", status.lagRevisions())
        .fact("replayedPerSecond", Math.round(status.replayedPerSecond()))
        .fact("writtenPerSecond", Math.round(status.writtenPerSecond()))
        .fact("fallingBehind", status.fallingBehind())
        .fact("leases", status.leases())
        .fact("asOf", status.at());
    status.secondsToCatchUp().ifPresent(seconds -> report.fact("secondsToCatchUp", seconds));
  }

  /**
   * Hides the options of {@code migrate run}. They are accepted so that one list serves every
   * command.
   */
  static final class OptionsOfRun implements CommandLine.IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec status) {
      for (OptionSpec option :
          List.copyOf(Objects.requireNonNull(status.mixins().get("settings")).options())) {
        if (!List.of("--dir", "--config").contains(option.longestName())) {
          status.remove(option).addOption(option.toBuilder().hidden(true).build());
        }
      }
      return status;
    }
  }
}
