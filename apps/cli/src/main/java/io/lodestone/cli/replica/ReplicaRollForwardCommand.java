package io.lodestone.cli.replica;

import io.lodestone.cli.option.PointInTime;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code replica roll-forward}. */
@Command(
    name = "roll-forward",
    mixinStandardHelpOptions = true,
    description = {
      "Takes a delayed or paused standby to a revision or time, and pauses it there.",
      "A standby cannot go back. For an earlier moment, start another one with --at."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  lodestone replica roll-forward --to 'before the last mass deletion'",
      "  lodestone replica roll-forward --replica 10.0.1.9:2389 --to '10 minutes ago'"
    })
public final class ReplicaRollForwardCommand implements Callable<Ending> {
  @Option(
      names = {"--to", "--at"},
      required = true,
      paramLabel = "REV|TIME",
      description = "a revision, a time, 'now', or 'before the last mass deletion'")
  private PointInTime point = new PointInTime(RecoveryTarget.NEWEST);

  @Mixin private final ControlOptions replica = new ControlOptions();

  @Override
  public Ending call() throws IOException, InterruptedException {
    RecoveryTarget target = point.target();
    return replica.run(
        control -> control.rollForward(target.revision(), target.time(), target.before()));
  }
}
