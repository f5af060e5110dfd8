package io.lodestone.cli.recover;

import io.lodestone.api.Consent;
import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.restore.LeaseHolderReport;
import io.lodestone.operator.client.StatefulSetRestore;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.recover.Recovery;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for the point that a cluster returns to, and for what may be lost on the way. */
final class PointOptions {
  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = {"--at", "--to-time", "--to-revision"},
      paramLabel = "POINT",
      description =
          "a revision, a time, 'before the last mass deletion' or 'before the last loss';"
              + " default: prompt on a terminal, else the newest")
  private Optional<PointInTime> at = Optional.empty();

  @Option(
      names = "--replace-running",
      description = "continue even if the cluster still has a quorum")
  private boolean replaceRunning;

  @Option(names = "--drop-leased-keys", description = LeaseHolderReport.DROP_HELP)
  private boolean dropLeasedKeys;

  RecoveryTarget target() {
    return PointInTime.target(at);
  }

  StatefulSetRestore.Volumes volumes(boolean resetRootPassword, Consent consent) {
    return new StatefulSetRestore.Volumes(
        replaceRunning, dropLeasedKeys, resetRootPassword, consent);
  }

  void applyTo(Recovery recovery) {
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
    }
  }

  /** Asks for the point if none was given. */
  void askForPoint(Recovery recovery, Questions questions)
      throws IOException, InterruptedException {
    if (at.isEmpty() && questions.canAsk()) {
      recovery.requireNeeded();
      questions.choose(recovery.moments()).ifPresent(recovery::at);
    }
  }
}
