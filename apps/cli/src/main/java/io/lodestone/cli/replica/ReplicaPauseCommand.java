package io.lodestone.cli.replica;

import io.lodestone.cli.process.Ending;
import io.lodestone.client.ReplicaControl;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code replica pause}. */
@Command(
    name = "pause",
    mixinStandardHelpOptions = true,
    description = {
      "Keeps a standby at its present revision, so that a mistake does not reach it.",
      "It stays paused after a restart, and a promotion takes it as it is."
    },
    footerHeading = "%nExample:%n",
    footer = "  lodestone replica pause --replica 127.0.0.1:2389")
public final class ReplicaPauseCommand implements Callable<Ending> {
  @Mixin private final ControlOptions replica = new ControlOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    return replica.run(ReplicaControl::pause);
  }
}
