package io.lodestone.backup.daemon;

import io.lodestone.backup.Backup;
import io.lodestone.backup.StopCondition;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.sandbox.EtcdCluster;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;

/** An agent that is let until it has reached its goal, with a clock that is wrong. */
final class OneCapture {
  private OneCapture() {}

  /**
   * @param wrong how far the agent's clock is ahead
   */
  static void run(
      EtcdCluster source, String repository, Duration wrong, StopCondition stopCondition)
      throws Exception {
    Backup backup =
        Backup.of(String.join(",", source.endpoints()), repository)
            .spoolDirectory(Path.of(repository).resolveSibling("spool"))
            .clock(Clock.offset(Clock.systemUTC(), wrong))
            .identity(new WriterIdentity("old", "elsewhere", 1))
            .withoutRetries();
    (stopCondition == StopCondition.BASE ? backup.snapshot() : backup.untilCaughtUp()).run();
  }
}
