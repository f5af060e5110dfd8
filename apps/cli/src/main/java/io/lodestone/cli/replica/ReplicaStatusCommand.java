package io.lodestone.cli.replica;

import io.lodestone.api.ClusterId;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.compare.ReplicaProof;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Implements {@code replica status}, which shows how far a replica is behind its source. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the revisions of a replica and of its source, and how far the replica lags behind.",
      "The lag in milliseconds is how long the replica took just now to catch up with the source.",
      "A standby is compared with its backup instead, and needs no --endpoints."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone replica status --replica 127.0.0.1:2389 --endpoints 10.0.0.1:2379")
public final class ReplicaStatusCommand implements Callable<Ending> {
  /** How long a paused standby may look for leased keys that changed their holder. */
  private static final Duration HOLDER_CHECK = Duration.ofSeconds(2);

  @Spec private CommandSpec command;
  @Mixin private final ReplicaOption replica = new ReplicaOption();
  @Mixin private final ClusterOptions source = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (EtcdConnection ours = replica.connect(source)) {
      Optional<ReplicaState> sourceless =
          new ReplicaControl(ours)
              .status()
              .filter(state -> state.backup().isPresent() || state.isPromoted());
      Report report =
          sourceless.isPresent() ? ReplicaReports.of(sourceless.get()) : comparedWithSource(ours);
      ReplicaProof.of(ours)
          .ifPresent(
              proof ->
                  report.fact("provedRevision", proof.revision()).fact("provedAt", proof.at()));
      Optional<PromotionHolderReport> holders =
          sourceless.flatMap(
              state ->
                  PromotionHolderReport.ifPaused(state, new ReplicaControl(ours), HOLDER_CHECK));
      holders.ifPresent(found -> found.addTo(report));
      output.print(report);
      holders.ifPresent(found -> found.warnBeforePromotion(command.commandLine().getErr()));
      return Ending.COMPLETE;
    }
  }

  private Report comparedWithSource(EtcdConnection ours) throws IOException {
    try (EtcdConnection theirs = EtcdConnection.open(source.toClientOptions())) {
      long sourceRevision = theirs.revision();
      StatusResponse status = ours.status(ours.endpoints().get(0));
      long applied = status.getHeader().getRevision();
      return new Report()
          .fact("clusterId", ClusterId.of(status.getHeader()).toString())
          .fact("sameCluster", ClusterId.of(status.getHeader()).equals(theirs.clusterId()))
          .fact("appliedRevision", applied)
          .fact("sourceRevision", sourceRevision)
          .fact("lagRevisions", Math.max(0, sourceRevision - applied))
          .fact("lagMillis", applied >= sourceRevision ? 0 : catchUpMillis(ours));
    }
  }

  /**
   * Measures how long a linearizable read takes, since it waits until the replica has every
   * revision of its source.
   */
  private static long catchUpMillis(EtcdConnection replica) {
    long began = System.nanoTime();
    replica.revision();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
  }
}
