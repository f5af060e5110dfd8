package io.lodestone.cli.replica;

import io.lodestone.cli.process.Ending;
import io.lodestone.client.ReplicaControl;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code replica resume}. */
@Command(
    name = "resume",
    mixinStandardHelpOptions = true,
    description = "Lets a paused standby follow its backup again, with its delay.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone replica resume --replica 127.0.0.1:2389")
public final class ReplicaResumeCommand implements Callable<Ending> {
  @Mixin private final ControlOptions replica = new ControlOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    return replica.run(ReplicaControl::resume);
  }
}
