package io.lodestone.cli.recover;

import io.lodestone.cli.option.AcceptOption;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.CommaList;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.RepositoryRequest;
import io.lodestone.restore.recover.Recovery;
import io.lodestone.server.DataDirectorySink;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code recover}, which brings a lost cluster back on its own machines. It only chooses
 * the {@link RecoverMode}.
 */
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
public final class RecoverCommand implements Callable<Ending>, AccessOptions {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec
  private CommandSpec command;

  @Mixin private final SourceOptions source = new SourceOptions();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.STATEFUL_SET})
  @Mixin
  private final PointOptions point = new PointOptions();

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.IF_NEEDED,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Option(
      names = {"-y", "--yes"},
      description = "do not ask for confirmation")
  private boolean yes;

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.REJOIN, RecoverMode.STATEFUL_SET})
  @Option(
      names = "--dry-run",
      description =
          "show the plan without changing anything; with --statefulset, print the resources")
  private boolean dryRun;

  @UsedBy({RecoverMode.UNDO})
  @Option(
      names = "--undo",
      description =
          "undo the last recovery: bring the old data back, at a revision that clients have not seen")
  private boolean undo;

  @UsedBy({RecoverMode.REJOIN})
  @Option(
      names = "--rejoin",
      description =
          "replace only this machine's member, with data from the cluster that still runs; loses no write and needs no backup")
  private boolean rejoin;

  @UsedBy({RecoverMode.IF_NEEDED})
  @Option(
      names = "--if-needed",
      description =
          "run before etcd starts: repair missing or corrupt data if that is safe, and fail if etcd must not start."
              + " In an init container, add --installation container")
  private boolean ifNeeded;

  @UsedBy({RecoverMode.REJOIN})
  @Option(
      names = "--via",
      split = ",",
      preprocessor = CommaList.class,
      paramLabel = "URL",
      description =
          "with --rejoin, the client URL of a running member; default: the members that this machine and the backup know")
  private List<String> via = List.of();

  @UsedBy({RecoverMode.RECOVER, RecoverMode.STATEFUL_SET})
  @Option(
      names = "--reset-root-password",
      description =
          "give root a new password: that of --user root and --password-file, or with --statefulset the release's")
  private boolean resetRootPassword;

  @UsedBy({RecoverMode.RECOVER, RecoverMode.UNDO, RecoverMode.STATEFUL_SET})
  @Mixin
  private final AcceptOption accept = new AcceptOption();

  @Mixin private final RehearsalOptions rehearsal = new RehearsalOptions();
  @Mixin private final MachineOptions machines = new MachineOptions();

  @UsedBy({RecoverMode.STATEFUL_SET})
  @Mixin
  private final StatefulSetOption statefulSet = new StatefulSetOption();

  @UsedBy({
    RecoverMode.RECOVER,
    RecoverMode.UNDO,
    RecoverMode.REJOIN,
    RecoverMode.IF_NEEDED,
    RecoverMode.REHEARSE,
    RecoverMode.STATEFUL_SET
  })
  @Mixin
  private final OutputOption output = new OutputOption();

  private RecoverMode mode() {
    if (statefulSet.isGiven()) {
      return RecoverMode.STATEFUL_SET;
    }
    if (ifNeeded) {
      return RecoverMode.IF_NEEDED;
    }
    if (rehearsal.isRequested()) {
      return RecoverMode.REHEARSE;
    }
    if (rejoin) {
      return RecoverMode.REJOIN;
    }
    return undo ? RecoverMode.UNDO : RecoverMode.RECOVER;
  }

  @Override
  public RepositoryRequest repositoryRequest() {
    return source.repositoryRequest();
  }

  /** These need no backup, so unusable settings must not stop them. */
  @Override
  public boolean worksWithoutSettings() {
    return undo || rejoin || ifNeeded || source.isSurvivor();
  }

  @Override
  public void complete(AccessResolver access) {
    mode().requireOwnOptions(command);
  }

  @Override
  public Ending call() throws IOException, InterruptedException {
    return switch (mode()) {
      case STATEFUL_SET -> recoverStatefulSet();
      case IF_NEEDED -> repair();
      case REHEARSE -> rehearsal.run(source, command, output);
      case REJOIN -> onMachines(new MemberRejoin(via));
      case UNDO -> onMachines(new RecoveryUndo());
      case RECOVER -> onMachines(new ClusterRecovery(point, command.commandLine().getErr()));
    };
  }

  private Ending repair() throws IOException, InterruptedException {
    return new RepairBeforeStart(command, machines, source::open).run(output);
  }

  private Ending recoverStatefulSet() throws IOException, InterruptedException {
    StatefulSetRecovery recovery =
        new StatefulSetRecovery(
            statefulSet,
            new StatefulSetRestore.Source(
                statefulSet.repository(
                    source.repositoryRequest().address(), source.keyset().address()),
                source.lineage(),
                point.target()),
            point.volumes(resetRootPassword, accept.consent()),
            machines,
            output);
    Runner runner = Runner.of(command).accepting(accept.consent()).confirmed(yes);
    return statefulSet.run(
        client -> dryRun ? recovery.printManifests(client) : recovery.run(client, runner));
  }

  private Ending onMachines(RecoverySession.Work work) throws IOException, InterruptedException {
    Questions questions =
        new Questions(
            standardInput(),
            command.commandLine().getErr(),
            !yes && ProgressDisplay.isShown() && !source.readsStandardInput());
    Runner runner = new Runner(questions).accepting(accept.consent()).dryRun(dryRun).confirmed(yes);
    try (RecoveryDisplay display = new RecoveryDisplay(command);
        Recovery recovery =
            Recovery.from(
                worksWithoutSettings() ? source.openIfReadable(display) : source.open())) {
      source.keyset().file().ifPresent(recovery::withAgentKeyset);
      if (resetRootPassword) {
        recovery.resettingRootPassword();
      }
      machines
          .applyTo(recovery, command, display::warning)
          .withStoreFormat(DataDirectorySink::new)
          .spoolingIn(source.scratch())
          .reportingTo(display);
      return work.run(
          new RecoverySession(
              recovery, display, questions, output, runner, yes || questions.canAsk()));
    }
  }

  private static BufferedReader standardInput() {
    return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
  }
}
