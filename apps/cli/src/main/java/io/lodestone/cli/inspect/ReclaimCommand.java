package io.lodestone.cli.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.Outcome;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.status.SavedBackups;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.ClientOptions;
import io.lodestone.inspect.space.MemberSpace;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimPlan;
import io.lodestone.inspect.space.ReclaimResult;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.access.ResolvedRepository;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code reclaim}, which takes a cluster out of the NOSPACE alarm, or keeps it out. */
@Command(
    name = "reclaim",
    mixinStandardHelpOptions = true,
    description = {
      "Frees space in a cluster: compacts, defragments, and disarms the NOSPACE alarm.",
      "Shows its plan and asks first. Never compacts past the backup in --repository or in the settings,"
          + " and never deletes current keys.",
      "Members pause one at a time, and the leader transfers leadership before its turn."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone reclaim --endpoints 10.0.0.1:2379 --dry-run",
      "  lodestone reclaim --endpoints 10.0.0.1:2379 --repository s3://backups/prod",
      "  lodestone reclaim --endpoints 10.0.0.1:2379 --above 70 --yes --output json"
    })
public final class ReclaimCommand implements Callable<Ending>, AccessOptions {
  @Spec private CommandSpec command;

  @Mixin private final ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> repository = Optional.empty();

  @Mixin private final KeysetOption keyset = new KeysetOption();

  @Option(
      names = "--ignore-backup",
      description =
          "also compact revisions that are not backed up yet, which leaves a gap in the backup")
  private boolean ignoreBackup;

  @Option(
      names = "--keep-revisions",
      paramLabel = "N",
      description =
          "keep the history of the last N revisions; default: 1000, or none while the"
              + " alarm is raised or usage is above 80 %% of the quota")
  private Optional<Long> keepRevisions = Optional.empty();

  @Option(
      names = "--revision",
      paramLabel = "N",
      converter = Converters.Positive.class,
      description = "do not compact beyond this revision")
  private Optional<Long> revision = Optional.empty();

  @Option(
      names = "--above",
      paramLabel = "PERCENT",
      description =
          "do nothing unless the alarm is raised or a member has reached this percentage"
              + " of its quota")
  private Optional<Integer> above = Optional.empty();

  @Option(
      names = "--quota-bytes",
      paramLabel = "N",
      converter = Converters.Bytes.class,
      description = "the quota to assume for members that do not report one")
  private Optional<Long> quotaBytes = Optional.empty();

  @Option(names = "--dry-run", description = "show the plan without changing anything")
  private boolean dryRun;

  @Option(names = "--yes", description = "do not ask for confirmation")
  private boolean confirmed;

  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    checkUsage();
    ClientOptions options = cluster.toClientOptions();
    Reclaim reclaim = Reclaim.of(options).reportingTo(this::say);
    reclaim = keepRevisions.map(reclaim::keepingRevisions).orElse(reclaim);
    reclaim = revision.map(reclaim::compactingAt).orElse(reclaim);
    reclaim = quotaBytes.map(reclaim::withFallbackQuota).orElse(reclaim);
    reclaim = above.map(reclaim::onlyAbove).orElse(reclaim);
    if (ignoreBackup) {
      return run(reclaim.ignoringBackup(), Consent.to(Harm.Kind.BACKUP_GAP));
    }
    Optional<ResolvedRepository> backup = Program.of(command).access().repository();
    if (backup.isEmpty()) {
      try (SavedBackups saved = new SavedBackups()) {
        return run(
            saved.protect(reclaim, options, Program.of(command).settingsLocation()), Consent.NONE);
      }
    }
    Optional<ByteString> prefix = backup.get().saved().flatMap(ClusterValues::prefix);
    try (Repository opened = Repository.open(backup.get().openStore(), keyset.cipher())) {
      return run(
          prefix.isPresent()
              ? reclaim.backedUpIn(opened, prefix.get())
              : reclaim.backedUpIn(opened),
          Consent.NONE);
    }
  }

  private Ending run(Reclaim reclaim, Consent consent) throws IOException, InterruptedException {
    return Runner.of(command)
        .accepting(consent)
        .dryRun(dryRun)
        .confirmed(confirmed)
        .run(reclaim, new Display());
  }

  private final class Display implements Presenter<ReclaimPlan, ReclaimResult> {
    @Override
    public void showPlan(ReclaimPlan plan) {
      if (plan.needed()) {
        plan.steps().forEach(ReclaimCommand.this::say);
        plan.warnings().forEach(warning -> say("warning: " + warning));
      } else {
        say("Nothing to do: every member is below " + above.orElseThrow() + " % of its quota.");
      }
    }

    @Override
    public void printDryRun(ReclaimPlan plan) {
      output.print(report(plan, Optional.empty()));
    }

    @Override
    public void printOutcome(ReclaimPlan plan, Outcome<ReclaimResult> outcome) {
      Optional<ReclaimResult> result = Optional.of(outcome.result()).filter(any -> plan.needed());
      result.map(ReclaimResult::summary).ifPresent(ReclaimCommand.this::say);
      output.print(report(plan, result).shortfalls(outcome.shortfalls()));
    }
  }

  private void checkUsage() {
    if (keepRevisions.isPresent() && revision.isPresent()) {
      throw new ParameterException(
          command.commandLine(), "--keep-revisions and --revision cannot be used together");
    }
    if (keepRevisions.orElse(0L) < 0) {
      throw new ParameterException(command.commandLine(), "--keep-revisions cannot be negative");
    }
    if (above.filter(percent -> percent < 1 || percent > 100).isPresent()) {
      throw new ParameterException(command.commandLine(), "--above takes a number from 1 to 100");
    }
  }

  private Report report(ReclaimPlan plan, Optional<ReclaimResult> result) {
    Report report = new Report().fact("done", result.isPresent()).fact("revision", plan.revision());
    plan.compactAt().ifPresent(at -> report.fact("compactAt", at));
    plan.backupRevision().ifPresent(end -> report.fact("backupRevision", end));
    report
        .fact("alarmWasRaised", plan.noSpace())
        .fact("disarmed", result.filter(ReclaimResult::disarmed).isPresent());
    for (int i = 0; i < plan.members().size(); i++) {
      MemberSpace member = plan.members().get(i);
      List<Object> row =
          new ArrayList<>(List.of("name", member.name(), "endpoint", member.endpoint()));
      row.addAll(List.of("quota", new Report.Size(member.quotaBytes().orElse(0L))));
      row.addAll(
          List.of(
              "size",
              new Report.Size(member.sizeBytes()),
              "inUse",
              new Report.Size(member.inUseBytes())));
      if (result.isPresent()) {
        row.addAll(
            List.of("sizeAfter", new Report.Size(result.get().members().get(i).sizeBytes())));
      }
      report.row("members", row.toArray());
    }
    if (!output.isTable()) {
      report.list("warnings");
      plan.warnings().forEach(warning -> report.row("warnings", "text", warning));
    }
    return report.harms(plan.harms());
  }

  private void say(String line) {
    err().println(line);
    err().flush();
  }

  private PrintWriter err() {
    return command.commandLine().getErr();
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    return RepositoryRequest.optional(repository);
  }
}
