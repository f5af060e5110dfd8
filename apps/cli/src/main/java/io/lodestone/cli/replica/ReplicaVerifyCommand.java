package io.lodestone.cli.replica;

import com.google.protobuf.ByteString;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code replica verify}, which checks that a replica is equal to its source. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Compares a replica with its source at one revision, and names the keys that differ.",
      "Asks each of --endpoints. A side that is stuck at an earlier revision differs. By HashKV; where the hashes differ, by a digest over a snapshot of each. Exit code 3 if they differ.",
      "A member of etcd answers no writes while it computes its HashKV, about two seconds for each GiB."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone replica verify --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379")
public final class ReplicaVerifyCommand implements Callable<Ending> {
  @Mixin private final ReplicaOption replica = new ReplicaOption();
  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException, InterruptedException {
    try (ScratchDirectory work = ScratchDirectory.create("verify");
        EtcdConnection theirs = EtcdConnection.open(source.toClientOptions());
        EtcdConnection ours = replica.connect(source)) {
      ComparisonResult outcome =
          ClusterComparison.ofReplica(theirs, ours, work.path()).newestKeys();
      output.print(report(outcome));
      return Ending.ofCheck(outcome.equal());
    }
  }

  private static Report report(ComparisonResult outcome) {
    Report report =
        new Report()
            .fact("equal", outcome.equal())
            .fact("proof", outcome.proof())
            .fact("revision", outcome.lastRevision())
            .fact("compactRevision", outcome.compactRevision())
            .fact("apart", !outcome.nonKeyDifferences().isEmpty())
            .list("differingKeys");
    for (ByteString key : outcome.keys()) {
      report.row("differingKeys", "key", key);
    }
    return report;
  }
}
