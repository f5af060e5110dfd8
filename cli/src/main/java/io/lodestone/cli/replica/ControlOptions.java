package io.lodestone.cli.replica;

import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Mixin;

/** The options of a command that controls a running standby, and the report that it prints. */
@NullMarked
final class ControlOptions {
  /** A call to the standby. */
  interface Call {
    ReplicaState on(ReplicaControl control) throws InterruptedException;
  }

  @Mixin private final ReplicaOption replica = new ReplicaOption();
  @Mixin private final ClusterOptions access = new ClusterOptions();
  @Mixin private final OutputOption output = new OutputOption();

  int run(Call call) throws IOException, InterruptedException {
    try (EtcdConnection standby = replica.connect(access)) {
      output.print(ReplicaReports.of(call.on(new ReplicaControl(standby))));
    }
    return ExitCodes.DONE;
  }
}
