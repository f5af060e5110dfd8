package io.lodestone.cli.replica;

import io.lodestone.api.Operation;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The options of a command that controls a running standby, and the report that it prints. */
@NullMarked
final class ControlOptions {
  /** A call to the standby. */
  interface Call {
    ReplicaState on(ReplicaControl control) throws InterruptedException;
  }

  /** How long a paused standby may look for leased keys that changed their holder. */
  private static final Duration HOLDER_CHECK = Duration.ofMinutes(1);

  @SuppressWarnings("NullAway.Init") // picocli sets it
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Mixin private final ReplicaOption replica = new ReplicaOption();
  @Mixin private final ClusterOptions access = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  Ending run(Call call) throws IOException, InterruptedException {
    try (EtcdConnection standby = replica.connect(access)) {
      ReplicaControl control = new ReplicaControl(standby);
      return Runner.of(command)
          .run(
              Operation.atomic(control.target(), () -> call.on(control)),
              (plan, outcome) -> print(outcome.result(), control));
    }
  }

  private void print(ReplicaState state, ReplicaControl control) {
    Report report = ReplicaReports.of(state);
    Optional<PromotionHolderReport> holders =
        PromotionHolderReport.ifPaused(state, control, HOLDER_CHECK);
    holders.ifPresent(found -> found.addTo(report));
    output.print(report);
    holders.ifPresent(found -> found.warnBeforePromotion(command.commandLine().getErr()));
  }
}
