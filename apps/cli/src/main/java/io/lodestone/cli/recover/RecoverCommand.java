package io.lodestone.cli.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.option.RepositoryAsOfOption;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.SnapshotArchiveOptions;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.repository.Repository;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.recover.HashProof;
import io.lodestone.restore.recover.RecoveredMember;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.restore.recover.RecoveryOverview;
import io.lodestone.restore.recover.RecoveryPlan;
import io.lodestone.restore.recover.RecoverySource;
import io.lodestone.restore.recover.Rejoin;
import io.lodestone.restore.recover.UndoOverview;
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
      "  # before you need it, on any machine",
      "  lodestone recover --rehearse --repository s3://backups/prod --keyset keyset.json",
      "  # one member is lost, corrupt or diverged; on its machine",
      "  lodestone recover --rejoin",
      "  # on each member's machine; all restore the same point",
      "  lodestone recover --repository s3://backups/prod",
      "  # roll back a running cluster, all machines from here over ssh",
      "  lodestone recover --repository s3://backups/prod --at '10 minutes ago' --replace-running --hosts root@cp1,root@cp2,root@cp3",
      "  # onto a new machine with another name and address, which has no Lodestone yet",
      "  lodestone recover --repository s3://backups/prod --hosts root@cp4 --copy-program --map cp1=cp4,10.0.0.1=10.0.0.4",
      "  # from a snapshot, or from the surviving member",
      "  lodestone recover --from-snapshot-file last-night.zip",
      "  lodestone recover --from-survivor --hosts root@cp1,root@cp2,root@cp3",
      "  # only this machine is left; it becomes a cluster of one",
      "  lodestone recover --hosts root@cp1",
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
      description =
          "use the surviving member's data, and the repository only for missing files; the default if no repository is configured")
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

  @Option(
      names = "--dry-run",
      description =
          "show the plan without changing anything; with --statefulset, print the resources")
  private boolean dryRun;

  @Option(
      names = "--replace-running",
      description = "continue even if the cluster still has a quorum")
  private boolean replaceRunning;

  @Option(names = "--drop-leased-keys", description = LeaseHolderReport.DROP_HELP)
  private boolean dropLeasedKeys;

  @Option(
      names = "--undo",
      description =
          "undo the last recovery: bring the old data back, at a revision that clients have not seen")
  private boolean undo;

  @Option(
      names = "--rejoin",
      description =
          "replace only this machine's member, with data from the cluster that still runs; loses no write and needs no backup")
  private boolean rejoin;

  @Option(
      names = "--if-needed",
      description =
          "run before etcd starts: repair missing or corrupt data if that is safe, and fail if etcd must not start."
              + " In an init container, add --installation container")
  private boolean ifNeeded;

  @Option(
      names = "--via",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "with --rejoin, the client URL of a running member; default: the members that this machine and the backup know")
  private List<String> via = List.of();

  @Option(
      names = "--replace-files",
      description =
          "also replace the certificates and settings that differ from the kept ones; copies are saved")
  private boolean replaceFiles;

  @Option(
      names = "--reset-root-password",
      description = "with --statefulset, give root the release's password in place of the backup's")
  private boolean resetRootPassword;

  @Option(names = "--serve", hidden = true, description = "run the steps sent by --hosts")
  private boolean serve;

  @Mixin private final RehearsalOptions rehearsal = new RehearsalOptions();
  @Mixin private final MachineOptions machines = new MachineOptions();
  @Mixin private final RepositoryAsOfOption asOf = new RepositoryAsOfOption();
  @Mixin private final KeysetOption keyset = new KeysetOption();
  @Mixin private final SnapshotArchiveOptions archives = new SnapshotArchiveOptions();
  @Mixin private final StatefulSetOption statefulSet = new StatefulSetOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    if (serve) {
      Recovery.serve(Machine.local(), DataDirectorySink::new, in, command.commandLine().getOut());
      return ExitCodes.DONE;
    }
    statefulSet.requireFor("--reset-root-password");
    if (statefulSet.isGiven()) {
      return recoverStatefulSet();
    }
    requireCompatibleOptions();
    PrintWriter err = command.commandLine().getErr();
    if (rehearsal.isRequested()) {
      return rehearse(err);
    }
    if (ifNeeded) {
      output.print(new RepairBeforeStart(command, machines, this::namedSource).run());
      return ExitCodes.DONE;
    }
    Questions questions =
        new Questions(
            in, err, !yes && ProgressDisplay.isShown() && !snapshot.equals(Optional.of("-")));
    try (RecoveryDisplay display = new RecoveryDisplay(command);
        Recovery recovery = machines.applyTo(Recovery.from(source(display)), command)) {
      keyset.file().ifPresent(recovery::withAgentKeyset);
      recovery
          .withStoreFormat(DataDirectorySink::new)
          .spoolingIn(archives.unpackDirectory())
          .reportingTo(display);
      if (replaceFiles) {
        recovery.replacingFiles();
      }
      if (rejoin) {
        return rejoin(recovery, display, questions);
      }
      return undo ? undo(recovery, display, questions) : recover(recovery, display, questions);
    }
  }

  private int recoverStatefulSet() throws IOException, InterruptedException {
    statefulSet.allowOnly(
        "--repository",
        "--keyset",
        "--at",
        "--lineage",
        "--yes",
        "--dry-run",
        "--replace-running",
        "--drop-leased-keys",
        "--reset-root-password",
        "--no-agent",
        "--quorum-timeout");
    StatefulSetRecovery recovery =
        new StatefulSetRecovery(
            statefulSet,
            new StatefulSetRestore.Source(
                statefulSet.repository(repository, keyset.address()),
                lineage,
                PointInTime.target(at)),
            new StatefulSetRestore.Volumes(replaceRunning, dropLeasedKeys, resetRootPassword),
            machines,
            output);
    return statefulSet.run(
        client -> dryRun ? recovery.printManifests(client) : recovery.run(client, yes));
  }

  private int rehearse(PrintWriter err) throws IOException, InterruptedException {
    String address =
        repository.orElseThrow(
            () -> new ParameterException(command.commandLine(), "--rehearse needs --repository"));
    Program program = Program.of(command);
    try (ObjectStore store =
        ObjectStores.open(asOf.applyTo(address), program.credentialsFor(address))) {
      Repository opened =
          Repository.open(store, keyset.cipher())
              .forCluster(program.clusterFor(address))
              .warningTo(RepositoryOption.warningsOf(command));
      return rehearsal.run(opened, lineage, archives.unpackDirectory(), err, output);
    }
  }

  private void requireCompatibleOptions() {
    String[] ofFullRecovery = {
      "--hosts",
      "--at",
      "--undo",
      "--replace-running",
      "--drop-leased-keys",
      "--initial-cluster",
      "--from-snapshot-file",
      "--from-survivor"
    };
    if (ifNeeded) {
      String reason = "cannot be used with --if-needed, which decides by itself";
      refuse(reason, ofFullRecovery);
      refuse(
          reason,
          "--rejoin",
          "--rehearse",
          "--dry-run",
          "--map",
          "--replace-files",
          "--no-agent",
          "--quorum-timeout",
          "--repository-as-of");
    }
    if (rehearsal.isRequested()) {
      refuse(
          "cannot be used with --rehearse, which tests a repository's newest point",
          ofFullRecovery);
      refuse("cannot be used with --rehearse", "--rejoin", "--dry-run", "--map");
    } else {
      refuse("needs --rehearse", "--apiserver-binary");
    }
    if (rejoin) {
      refuse(
          "cannot be used with --rejoin, which copies the running cluster's data to this machine",
          ofFullRecovery);
    } else {
      refuse("needs --rejoin", "--via");
    }
  }

  private void refuse(String reason, String... options) {
    for (String option : options) {
      if (command.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(command.commandLine(), option + " " + reason);
      }
    }
  }

  /** An undo, a rejoin and a survivor must also work when the key cannot be read. */
  private RecoverySource source(RecoveryDisplay display) throws IOException {
    if (!rejoin && !undo && !survivor) {
      return namedSource();
    }
    try {
      return survivor && repository.isPresent()
          ? RecoverySource.survivor(namedSource())
          : namedSource();
    } catch (IOException | LodestoneException e) {
      display.warning("continuing without the backup: " + e.getMessage());
      return RecoverySource.survivor();
    }
  }

  private int rejoin(Recovery recovery, RecoveryDisplay display, Questions questions)
      throws IOException, InterruptedException {
    try (Rejoin member = recovery.rejoin(via)) {
      Rejoin.Plan plan = member.plan();
      display.rejoinPlan(plan);
      Report report =
          new Report().fact("member", plan.host().member()).fact("clusterId", plan.clusterId());
      plan.oldId().ifPresent(id -> report.fact("oldMemberId", id));
      if (!dryRun) {
        if (!yes && plan.origin() != RecoveryOverview.Origin.FINISHED) {
          questions.confirm();
        }
        Rejoin.Result result = member.run();
        report
            .fact("memberId", result.memberId())
            .fact("proved", true)
            .fact("hashKv", String.valueOf(result.hashKv()))
            .fact("aside", result.aside());
      }
      output.print(report);
      if (!dryRun) {
        display.printLeftToDo();
      }
      return ExitCodes.DONE;
    }
  }

  private RecoverySource namedSource() throws IOException {
    if (repository.isPresent() || survivor) {
      refuse(
          "cannot be used together with --repository or --from-survivor", "--from-snapshot-file");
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
    if (dryRun) {
      recovery.asDryRun();
    }
    if (dropLeasedKeys) {
      recovery.withoutLeasedKeys();
    }
    if (at.isPresent()) {
      recovery.at(
          at.get().target(),
          String.join(" ", command.findOption("--at").originalStringValues()).strip());
    } else if (questions.canAsk()) {
      recovery.requireNeeded();
      questions.choose(recovery.moments()).ifPresent(recovery::at);
    }
    RecoveryOverview overview = recovery.plan();
    RecoveryPlan.Point point = recovery.currentPoint();
    display.plan(overview, point);
    display.advise(recovery.controlPlaneAdvice(overview));
    Optional<HolderChanges> holders = recovery.holderChanges();
    holders.ifPresent(changes -> LeaseHolderReport.warn(changes, command.commandLine().getErr()));
    if (dryRun) {
      Report report = describe(overview.plan(), point).omitFromText("restoredRevision");
      holders.ifPresent(changes -> LeaseHolderReport.addTo(report, changes));
      output.print(report);
      return ExitCodes.DONE;
    }
    if (!yes && overview.origin() != RecoveryOverview.Origin.FINISHED) {
      questions.confirm();
    }
    List<RecoveredMember> members = recovery.run();
    List<String> withoutAgent = recovery.hostsWithoutAgent();
    String backup = display.backupState(overview, withoutAgent).label();
    output.print(withMembers(describe(overview.plan(), point).fact("backup", backup), members));
    display.nextSteps(overview, members, withoutAgent);
    return ExitCodes.DONE;
  }

  private int undo(Recovery recovery, RecoveryDisplay display, Questions questions)
      throws IOException, InterruptedException {
    if (recovery.hasInterruptedRejoin()) {
      return cancelRejoin(recovery, display, questions);
    }
    UndoOverview undo = recovery.planUndo();
    RecoveryPlan plan = undo.undone();
    display.undoPlan(undo);
    undo.replacement().map(recovery::controlPlaneAdvice).ifPresent(display::advise);
    if (dryRun) {
      output.print(
          withRevision(describe(plan, plan.point()), undo).omitFromText("restoredRevision"));
      return ExitCodes.DONE;
    }
    if (!yes) {
      questions.confirm();
    }
    List<RecoveredMember> members = recovery.undo();
    if (output.isTable()) {
      Report report = new Report().fact("undone", true);
      members.forEach(
          one ->
              report.row(
                  "members", "host", one.host(), "member", one.member(), "aside", one.aside()));
      output.print(report);
    } else {
      Report report = withRevision(describe(plan, plan.point()), undo).fact("undone", true);
      output.print(withMembers(report, members));
    }
    display.afterUndo(undo);
    return ExitCodes.DONE;
  }

  private static Report withRevision(Report report, UndoOverview undo) {
    undo.replacement().ifPresent(raised -> report.fact("continuesAt", raised.plan().newRevision()));
    return report.fact("revisionFalls", undo.whyRevisionFalls().isPresent());
  }

  private int cancelRejoin(Recovery recovery, RecoveryDisplay display, Questions questions)
      throws IOException, InterruptedException {
    display.cancelPlan();
    if (!dryRun) {
      if (!yes) {
        questions.confirm();
      }
      recovery.cancelRejoin();
    }
    output.print(new Report().fact("undone", !dryRun));
    return ExitCodes.DONE;
  }

  private static Report describe(RecoveryPlan plan, RecoveryPlan.Point point) {
    Report report = new Report();
    point.lineage().ifPresent(name -> report.detail("lineage", name));
    return report
        .fact("restoredRevision", point.revision())
        .fact("stateOf", point.stateAt())
        .fact("leftOutRevisions", point.lostRevisions())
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
          "atRevision",
          one.proof().flatMap(HashProof::revision).map(String::valueOf).orElse(""),
          "aside",
          one.aside());
    }
    return report;
  }
}
