package io.lodestone.cli.restore;

import com.google.protobuf.ByteString;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.cli.option.AccessOptions;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.RepositoryOption;
import io.lodestone.cli.option.RepositoryPointOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.ProgressDisplay;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.drill.DrillReport;
import io.lodestone.restore.drill.DrillReport.CapturedHash;
import io.lodestone.restore.drill.DrillReport.SourceAnswer;
import io.lodestone.restore.drill.RepositoryDrill;
import io.lodestone.restore.drill.RepositoryDrill.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code restore drill}, which restores a backup into temporary directories, only to
 * prove that this works.
 */
@Command(
    name = "drill",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a point into a scratch store and a scratch etcd member directory, and compares the two.",
      "By default it restores the newest point. The copies are compared by HashKV and"
          + " key by key, and checked against the last",
      "HashKV recorded from the source up to that point. With --compare-source, they"
          + " are also checked against the running source.",
      "Also checks leases, members and revisions.",
      "Records the result in the repository. Exits with 3 if anything differs or is" + " damaged."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone restore drill --repository s3://backups/prod",
      "  lodestone restore drill --repository s3://backups/prod --etcd-binary /usr/bin/etcd",
      "  lodestone restore drill --repository s3://backups/prod --compare-source --endpoints 10.0.0.1:2379"
    })
public final class RestoreDrillCommand implements Callable<Ending>, AccessOptions {
  @Spec private CommandSpec command;
  @Mixin private final RepositoryPointOptions point = new RepositoryPointOptions();

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for both copies, which are deleted afterwards; default: the"
              + " system's temporary directory")
  private Optional<Path> workDirectory = Optional.empty();

  @Option(
      names = "--compare-source",
      description =
          "ask the first of --endpoints for its HashKV at that revision; an etcd member"
              + " blocks writes while it hashes")
  private boolean compareSource;

  @Option(
      names = "--etcd-binary",
      paramLabel = "FILE",
      description =
          "also start this etcd on the result, isolated from your cluster, and read, write and watch")
  private Optional<Path> etcdBinary = Optional.empty();

  @Mixin private final ClusterOptions cluster = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    Path parent = workDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
    Optional<EtcdConnection> liveCluster =
        compareSource
            ? Optional.of(EtcdConnection.open(cluster.toClientOptions()))
            : Optional.empty();
    try (Repository repository = point.openRepository();
        ProgressDisplay progress = ProgressDisplay.of("restored", " rows", 1)) {
      RepositorySource source = point.toCheck(repository);
      RepositoryDrill drill =
          new RepositoryDrill(repository, parent, liveCluster, progress::at)
              .withEtcd(etcdBinary)
              .warningIfReadOnly(RepositoryOption.warningsOf(command));
      return Runner.of(command)
          .run(
              drill.of(source),
              (plan, outcome) -> {
                warn(outcome.result());
                output.print(describe(source, outcome.result()).shortfalls(outcome.shortfalls()));
              });
    } finally {
      liveCluster.ifPresent(EtcdConnection::close);
    }
  }

  private void warn(Outcome outcome) {
    if (outcome.report().proved() && !outcome.report().agreesWithSource()) {
      RepositoryOption.warningsOf(command)
          .accept(
              "the restored data were not compared with the cluster's, since the backup has no HashKV of it for this point; an agent's scheduled drills compare them at any size");
    }
    outcome.quotaAdvice().ifPresent(RepositoryOption.warningsOf(command));
  }

  private static Report describe(RepositorySource source, Outcome outcome) {
    DrillReport drill = outcome.report();
    Report report =
        new Report()
            .fact("proved", drill.proved())
            .fact("lineage", source.lineage())
            .fact("revision", drill.transfer().revision())
            .fact("stateOf", drill.transfer().completeAt())
            .fact("compactRevision", drill.transfer().compactRevision())
            .fact("hashKv", Integer.toUnsignedLong(drill.hash().hash()))
            .fact("memberHashKv", Integer.toUnsignedLong(drill.memberHash().hash()))
            .fact("sideStateEqual", drill.sideStateEqual())
            .fact("captured", drill.captured().map(RestoreDrillCommand::spoken).orElse("not told"))
            .fact(
                "capturedRevision", drill.captured().map(told -> told.hash().revision()).orElse(0L))
            .fact("source", drill.source().map(RestoreDrillCommand::spoken).orElse("not asked"))
            .fact("stockEtcd", drill.etcdVersion().orElse("not run"))
            .fact(
                "members",
                outcome.voters().isEmpty()
                    ? "unknown; a restore needs --initial-cluster"
                    : InitialCluster.format(outcome.voters()))
            .fact("rows", drill.transfer().records())
            .fact("bytes", new Report.Size(outcome.bytes()))
            .fact("seconds", drill.transfer().elapsed().toMillis() / 1000.0)
            .list("differingKeys")
            .list("violations");
    drill.violations().forEach(violation -> report.row("violations", "violation", violation));
    for (ByteString key : drill.differing()) {
      report.row("differingKeys", "key", key);
    }
    return report;
  }

  private static String spoken(CapturedHash captured) {
    return captured.agrees()
        ? "agrees"
        : "differs: " + captured.hash().describeDifference(captured.ours());
  }

  private static String spoken(SourceAnswer answer) {
    if (answer.hash().isEmpty()) {
      return "has compacted past this revision";
    }
    return answer.agrees() ? "agrees" : "differs: " + answer.hash().orElseThrow();
  }

  @Override
  public void complete(AccessResolver access) {
    etcdBinary = etcdBinary.or(() -> access.cluster().flatMap(ClusterValues::etcdBinary));
  }
}
