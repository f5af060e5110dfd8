package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.process.Program;
import io.lodestone.cli.restore.DirectoryOwnerHint;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.cli.restore.RestoreSourceOptions;
import io.lodestone.cli.restore.RestoreTargetOptions;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.QuorumProbe;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaPromotion;
import io.lodestone.client.ReplicaState;
import io.lodestone.replica.ReplicaDirectorySource;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.FullRestore;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.TransferReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code replica promote}, which makes an independent store out of a replica, running or
 * stopped.
 */
@Command(
    name = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "Makes a replica or standby a store, the only member of a new cluster. Refuses while the source has a quorum.",
      "A running one is promoted in place, on the same ports. A standby first takes the rest of the backup, unless it is paused.",
      "With --data-dir and --store-dir, a stopped one is copied instead. For stock etcd, use 'lodestone restore --from-replica-dir'."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone replica promote --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  lodestone replica promote --data-dir /var/lib/replica --store-dir /var/lib/lodestone/m1 \\",
      "      --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  lodestone store --data-dir /var/lib/lodestone/m1 --listen-client-urls http://0.0.0.0:2379 ..."
    })
public final class ReplicaPromoteCommand implements Callable<Ending> {
  @Spec private CommandSpec command;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "the data directory of a stopped replica")
  private Optional<Path> replicaDir = Optional.empty();

  @Option(
      names = "--store-dir",
      paramLabel = "DIR",
      description = "where to write the store's data directory; must be new")
  private Optional<Path> storeDir = Optional.empty();

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "continue N revisions higher and mark everything below as compacted, since the source may "
              + "have acknowledged writes that the replica never saw; default: 1000000. Use 0 if the replica is known to have everything; clients' watches then continue")
  private long bumpRevision = ReplicaControl.DEFAULT_BUMP;

  @Option(
      names = "--force",
      description =
          "do not check the source, and go on if the backup cannot be read; use this only if no client can reach the source")
  private boolean force;

  @Option(
      names = "--above-repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description =
          "count the bump from the highest revision in this repository, if the cluster was"
              + " restored since the copy last followed it; a running standby checks its own repository")
  private Optional<String> aboveRepository = Optional.empty();

  @Option(names = "--drop-leased-keys", description = LeaseHolderReport.DROP_HELP)
  private boolean dropLeasedKeys;

  @Mixin private final ReplicaOption replica = new ReplicaOption();
  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    if (bumpRevision < 0) {
      throw misuse("--bump-revision must not turn time back: give a number from 0 on");
    }
    if (!force && !source.choice().namesEndpoints()) {
      throw misuse(
          "name the source with --endpoints, to prove that it no longer answers; or --force");
    }
    if (replicaDir.isPresent() != storeDir.isPresent()) {
      throw misuse(
          "give both --data-dir and --store-dir for a stopped replica, or neither for a running one");
    }
    if (replicaDir.isPresent()
        && command.commandLine().getParseResult().hasMatchedOption("--replica")) {
      throw misuse(
          "--replica names a running replica and --data-dir a stopped one: give only one of them");
    }
    return replicaDir.isPresent() ? copy(replicaDir.get(), storeDir.get()) : inPlace();
  }

  private Ending inPlace() throws IOException, InterruptedException {
    try (EtcdConnection running = replica.connect(source)) {
      ReplicaControl control =
          dropLeasedKeys
              ? new ReplicaControl(running).withoutLeasedKeys()
              : new ReplicaControl(running);
      long highest = highestInRepository();
      long bump =
          bumpRevision == 0 || highest == 0
              ? bumpRevision
              : bumpAbove(highest, control.status().map(ReplicaState::revision).orElse(0L));
      Optional<QuorumProbe> old = force ? Optional.empty() : Optional.of(probe());
      return Runner.of(command)
          .run(
              new ReplicaPromotion(control, old, bump, force),
              (plan, outcome) ->
                  output.print(report(outcome.result()).shortfalls(outcome.shortfalls())));
    }
  }

  private Report report(ReplicaControl.Promotion promotion) {
    ReplicaState state = promotion.state();
    Report report =
        new Report()
            .fact("replicaRevision", state.promotionRevision())
            .fact("revision", state.revision())
            .fact("revisionsLeftInBackup", state.unappliedRevisions());
    state.stateAt().ifPresent(at -> report.fact("stateAt", at));
    PrintWriter err = command.commandLine().getErr();
    PromotionHolderReport holders =
        new PromotionHolderReport(state.promotionRevision(), promotion.holderChanges());
    holders.addTo(report);
    holders.warnAfterPromotion(err);
    err.println(
        "The replica takes writes now. Point your clients and a backup agent at it, and keep the old cluster stopped.");
    err.flush();
    return withMembers(report, promotion.answering());
  }

  @SuppressWarnings("try") // the progress bar ends before the result is printed
  private Ending copy(Path from, Path into) throws IOException, InterruptedException {
    List<String> answering = force ? List.of() : probe().requireNoQuorum();
    try (Display display = new Display(command)) {
      return Runner.of(command)
          .run(
              restore(from, into, display).operation(),
              (plan, outcome) -> {
                display.close();
                DirectoryOwnerHint.of(List.of(into))
                    .forEach(command.commandLine().getErr()::println);
                output.print(
                    withMembers(report(outcome.result(), into), answering)
                        .shortfalls(outcome.shortfalls()));
              });
    }
  }

  private long bumpAbove(long highest, long revision) {
    return Math.addExact(bumpRevision, Math.max(0, highest - revision));
  }

  private long highestInRepository() throws IOException {
    if (aboveRepository.isEmpty()) {
      return 0;
    }
    try (ObjectStore store =
        Program.of(command).access().repositoryAt(aboveRepository.get()).openStore()) {
      return UsedRevisions.ofAllLineages(store).highest();
    }
  }

  private ParameterException misuse(String what) {
    return new ParameterException(command.commandLine(), what);
  }

  private QuorumProbe probe() throws IOException {
    return new QuorumProbe(source.toClientOptions());
  }

  private FullRestore restore(Path from, Path into, Display display)
      throws IOException, InterruptedException {
    Restore restore = Restore.from(RestoreSourceOptions.replica(from));
    long highest =
        Math.max(highestInRepository(), new ReplicaDirectorySource(from).highestSeenRevision());
    long bump =
        bumpRevision == 0 || highest == 0
            ? bumpRevision
            : bumpAbove(highest, restore.plan().revision());
    return (dropLeasedKeys ? restore.withoutLeasedKeys() : restore)
        .reportingTo(display)
        .into(RestoreTargetOptions.store(into))
        .withBump(RevisionBump.of(bump));
  }

  private static final class Display extends RestoreDisplay {
    Display(CommandSpec command) {
      super(command);
    }

    @Override
    public void opened(Optional<BackupPoint> point) {
      beginBar("promoted", " rows", 1);
    }

    @Override
    public void rowsRead(long rows) {
      show(rows);
    }
  }

  private static Report report(RestoreResult result, Path storeDir) {
    TransferReport transfer = result.transfer();
    return new Report()
        .fact("replicaRevision", transfer.revision())
        .fact("revision", result.revision())
        .fact("rows", transfer.records())
        .fact("leases", transfer.leases())
        .fact("users", transfer.users())
        .fact("storeDir", storeDir)
        .fact("seconds", transfer.elapsed().toMillis() / 1000.0);
  }

  private static Report withMembers(Report report, List<String> answering) {
    report.list("membersThatStillAnswer");
    answering.forEach(member -> report.row("membersThatStillAnswer", "member", member));
    return report;
  }
}
