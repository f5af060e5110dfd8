package io.lodestone.cli.recover;

import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.HashProof;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.RecoveryPlan;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.revisions.leases.HolderChanges;
import io.lodestone.server.DataDirectorySink;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code recover}, which brings a lost cluster back on its own machines. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Recovers a lost cluster in one step: restores its data, restarts its members, and verifies them.",
      "Detects how etcd runs (kubeadm, systemd, k3s, RKE2, k0s or a store), shows its"
          + " plan, and asks for confirmation. Run it as root.",
      "It never deletes data, and resumes if you run it again after an interruption."
          + " If you start etcd some other way, use 'lodestone restore'."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # on each member's machine; all restore the same point",
      "  lodestone recover --repository s3://backups/prod --at 'before the last mass deletion'",
      "  # all machines from here, over ssh",
      "  lodestone recover --repository s3://backups/prod --at '10 minutes ago' --hosts root@cp1,root@cp2,root@cp3",
      "  # from a snapshot, or from the surviving member",
      "  lodestone recover --from-snapshot-file last-night.zip",
      "  lodestone recover --hosts root@cp1,root@cp2,root@cp3",
      "  lodestone recover --undo"
    })
public final class RecoverCommand implements Callable<Integer> {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Option(
      names = "--repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description = RepositoryOption.HELP)
  private Optional<String> repository = Optional.empty();

  @Option(
      names = "--from-snapshot-file",
      paramLabel = "FILE",
      description = "a snapshot on disk or in a bucket, which may be compressed or in an archive")
  private Optional<String> snapshot = Optional.empty();

  @Option(
      names = "--from-survivor",
      description = "use the surviving member's data; the default if no repository is configured")
  private boolean survivor;

  @Option(
      names = {"--at", "--to-time", "--to-revision"},
      paramLabel = "POINT",
      description =
          "a revision, a time, 'before the last mass deletion' or 'before the last loss';"
              + " default: prompt on a terminal, else the newest")
  private Optional<PointInTime> at = Optional.empty();

  @Option(
      names = "--lineage",
      paramLabel = "ID",
      description =
          "the lineage to use, as shown by 'backup list'; default: the one that contains"
              + " the point")
  private Optional<String> lineage = Optional.empty();

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask for confirmation")
  private boolean yes;

  @Option(names = "--dry-run", description = "show the plan without changing anything")
  private boolean dryRun;

  @Option(
      names = "--replace-running",
      description = "continue even if the cluster still has a quorum")
  private boolean replaceRunning;

  @Option(names = "--drop-leased-keys", description = LeaseHolderReport.DROP_HELP)
  private boolean dropLeasedKeys;

  @Option(names = "--undo", description = "undo the last recovery by moving the old data back")
  private boolean undo;

  @Option(names = "--serve", hidden = true, description = "run the steps sent by --hosts")
  private boolean serve;

  @Mixin private final MachineOptions machines = new MachineOptions();
  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    if (serve) {
      Recovery.serve(Machine.local(), DataDirectorySink::new, in, command.commandLine().getOut());
      return ExitCodes.DONE;
    }
    PrintWriter err = command.commandLine().getErr();
    Questions questions =
        new Questions(
            in, err, !yes && ProgressDisplay.isShown() && !snapshot.equals(Optional.of("-")));
    try (RecoveryDisplay display = new RecoveryDisplay(command);
        Recovery recovery = machines.applyTo(Recovery.from(source()))) {
      recovery
          .withStoreFormat(DataDirectorySink::new)
          .spoolingIn(archives.unpackDirectory())
          .reportingTo(display);
      return undo ? undo(recovery, display, questions) : recover(recovery, display, questions);
    }
  }

  private RecoverySource source() throws IOException {
    if (Stream.of(repository.isPresent(), snapshot.isPresent(), survivor)
            .filter(given -> given)
            .count()
        > 1) {
      throw new ParameterException(
          command.commandLine(),
          "--repository, --from-snapshot-file and --from-survivor cannot be used together");
    }
    Optional<String> misuse = asOf.misuse(repository);
    if (misuse.isPresent()) {
      throw new ParameterException(command.commandLine(), misuse.get());
    }
    if (repository.isPresent()) {
      String address = asOf.applyTo(repository.get());
      return ObjectStores.folder(address).filter(Files::isRegularFile).isPresent()
          ? RecoverySource.snapshot(archives.at(address))
          : RecoverySource.repository(
              address,
              Program.of(command).credentialsFor(repository.get()),
              keyset.cipher(),
              lineage,
              Program.of(command).clusterFor(repository.get()));
    }
    return snapshot
        .map(archives::at)
        .map(RecoverySource::snapshot)
        .orElseGet(RecoverySource::survivor);
  }

  private int recover(Recovery recovery, RecoveryDisplay display, Questions questions)
      throws IOException, InterruptedException {
    if (replaceRunning) {
      recovery.replacingRunningCluster();
    }
    if (dropLeasedKeys) {
      recovery.withoutLeasedKeys();
    }
    if (at.isPresent()) {
      recovery.at(
          at.get().target(),
          String.join(" ", command.findOption("--at").originalStringValues()).strip());
    } else if (questions.canAsk()) {
      questions.choose(recovery.moments()).ifPresent(recovery::at);
    }
    RecoveryOverview overview = recovery.plan();
    display.plan(overview);
    Optional<HolderChanges> holders = recovery.holderChanges();
    holders.ifPresent(changes -> LeaseHolderReport.warn(changes, command.commandLine().getErr()));
    if (dryRun) {
      Report report = describe(overview.plan());
      holders.ifPresent(changes -> LeaseHolderReport.addTo(report, changes));
      output.print(report);
      return ExitCodes.DONE;
    }
    if (!yes && overview.origin() != RecoveryOverview.Origin.FINISHED) {
      questions.confirm();
    }
    List<RecoveredMember> members = recovery.run();
    output.print(withMembers(describe(overview.plan()), members));
    display.nextSteps(overview, members);
    return ExitCodes.DONE;
  }

  private int undo(Recovery recovery, RecoveryDisplay display, Questions questions)
      throws IOException, InterruptedException {
    RecoveryPlan plan = recovery.planToUndo();
    display.undoPlan(plan);
    if (dryRun) {
      output.print(describe(plan));
      return ExitCodes.DONE;
    }
    if (!yes) {
      questions.confirm();
    }
    output.print(withMembers(describe(plan).fact("undone", true), recovery.undo()));
    return ExitCodes.DONE;
  }

  private static Report describe(RecoveryPlan plan) {
    Report report = new Report();
    plan.point().lineage().ifPresent(name -> report.fact("lineage", name));
    return report
        .fact("restoredRevision", plan.point().revision())
        .fact("stateOf", plan.point().stateAt())
        .fact("leftOutRevisions", plan.point().lostRevisions())
        .fact("revision", plan.newRevision());
  }

  private static Report withMembers(Report report, List<RecoveredMember> members) {
    for (RecoveredMember one : members) {
      Optional<Long> hash = one.proof().flatMap(HashProof::hash);
      report.row(
          "members",
          "host",
          one.host(),
          "member",
          one.member(),
          "proved",
          hash.isPresent(),
          "hashKv",
          hash.map(String::valueOf).orElse(""),
          "aside",
          one.aside());
    }
    return report;
  }
}
