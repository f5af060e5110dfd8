package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.restore.RestoreDisplay;
import io.lodestone.cli.restore.RestoreSourceOptions;
import io.lodestone.cli.restore.RestoreTargetOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.replica.SourceAvailability;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RevisionBump;
import io.lodestone.restore.TransferReport;
import java.io.IOException;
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
 * Implements {@code replica promote}, which makes an independent store out of a stopped replica.
 */
@Command(
    name = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "Turns the data of a stopped replica into a store, the only member of a new cluster.",
      "Refuses while the source answers. Revisions continue above all that clients can have seen, leases start again",
      "with their granted TTL. The replica's directory stays as it is.",
      "For data directories of stock etcd: lodestone restore --from-replica-dir."
    },
    footerHeading = "%nExample:%n",
    footer = {
      "  lodestone replica promote --data-dir /var/lib/replica --store-dir /var/lib/lodestone \\",
      "      --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  lodestone store --data-dir /var/lib/lodestone --listen-client-urls http://0.0.0.0:2379 ..."
    })
public final class ReplicaPromoteCommand implements Callable<Integer> {
  @Spec private CommandSpec command;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "the data directory of the stopped replica")
  private Path replicaDir = Path.of("default.replica");

  @Option(
      names = "--store-dir",
      required = true,
      paramLabel = "DIR",
      description = "where to write the store's data directory; must be new")
  private Path storeDir = Path.of("default.etcd");

  @Option(
      names = "--bump-revision",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "continue N revisions higher and mark everything below as compacted, since the source may "
              + "have acknowledged writes that the replica never saw; default: 1000000. Use 0 if the replica is known to have everything; clients' watches then continue")
  private long bumpRevision = 1_000_000;

  @Option(
      names = "--force",
      description = "do not check the source; use this only if no client can reach it")
  private boolean force;

  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (bumpRevision < 0) {
      throw misuse("--bump-revision must not turn time back: give a number from 0 on");
    }
    if (!force && !command.commandLine().getParseResult().hasMatchedOption("--endpoints")) {
      throw misuse(
          "name the source with --endpoints, to prove that it no longer answers; or --force");
    }
    List<String> answering = force ? List.of() : requireSourceUnavailable();
    output.print(report(promote(), answering));
    return ExitCodes.DONE;
  }

  private ParameterException misuse(String what) {
    return new ParameterException(command.commandLine(), what);
  }

  private List<String> requireSourceUnavailable() throws IOException {
    try (EtcdConnection connection = EtcdConnection.open(source.toClientOptions())) {
      return new SourceAvailability(connection).requireUnavailable();
    }
  }

  private RestoreResult promote() throws IOException, InterruptedException {
    try (Display display = new Display(command)) {
      return Restore.from(RestoreSourceOptions.replica(replicaDir))
          .reportingTo(display)
          .into(RestoreTargetOptions.store(storeDir))
          .withBump(RevisionBump.of(bumpRevision))
          .run();
    }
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

  private Report report(RestoreResult result, List<String> answering) {
    TransferReport transfer = result.transfer();
    Report report =
        new Report()
            .fact("replicaRevision", transfer.revision())
            .fact("revision", result.revision())
            .fact("rows", transfer.records())
            .fact("leases", transfer.leases())
            .fact("users", transfer.users())
            .fact("storeDir", storeDir)
            .fact("seconds", transfer.elapsed().toMillis() / 1000.0)
            .list("membersThatStillAnswer");
    answering.forEach(member -> report.row("membersThatStillAnswer", "member", member));
    return report;
  }
}
