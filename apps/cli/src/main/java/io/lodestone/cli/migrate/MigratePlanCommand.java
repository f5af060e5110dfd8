package io.lodestone.cli.migrate;

import io.lodestone.api.Harm;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.PreflightCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code migrate plan}, which checks whether a migration can succeed, and changes
 * nothing.
 */
@Command(
    name = "plan",
    mixinStandardHelpOptions = true,
    description = {
      "Checks whether a migration can succeed, without changing anything. Exits with 1"
          + " if it cannot."
    },
    footerHeading = "%nExample:%n",
    footer = {
      "  lodestone migrate plan --endpoints 10.0.0.1:2379 --to-endpoints 10.0.1.1:2379 \\",
      "      --to-initial-cluster m1=http://10.0.1.1:2380 --to-data-dir /srv/new"
    })
public final class MigratePlanCommand implements Callable<Ending> {
  @Mixin private final MigrateOptions settings = new MigrateOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Migration migration = settings.builder().cutoverWhenSteady().build();
    List<PreflightCheck> checks = new ArrayList<>(migration.plan());
    settings
        .warnings()
        .forEach(unused -> checks.add(PreflightCheck.warning("options", unused, "remove it")));
    Report report = new Report();
    boolean possible = addChecks(report, checks);
    if (possible) {
      for (Harm harm : migration.operation(MigrationStep.RUN).plan().harms()) {
        report.row(
            "harms",
            "kind",
            harm.kind().label(),
            "accepted",
            settings.consent().covers(harm.kind()),
            "description",
            harm.description());
      }
    }
    output.print(report);
    return possible ? Ending.COMPLETE : Ending.FAILED;
  }

  /** Returns whether the migration is possible. */
  static boolean addChecks(Report report, List<PreflightCheck> checks) {
    boolean possible =
        checks.stream().noneMatch(check -> check.verdict() == PreflightCheck.Verdict.PROBLEM);
    report.fact("possible", possible).list("checks");
    for (PreflightCheck check : checks) {
      report.row(
          "checks",
          "verdict",
          check.verdict(),
          "what",
          check.name(),
          "found",
          check.detail(),
          "hint",
          Hints.of(check.hint(), check.remedies()));
    }
    return possible;
  }
}
