package io.lodestone.migrate.fence;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Stops writes on a cluster by the user's own command. Without a command, it relies on the user to
 * have stopped all writers by hand. Then checks that the cluster's revision no longer changes, and
 * fails if it does.
 */
final class HookFence implements Fence {
  private static final long STILL_MILLIS = 500;

  private final EtcdConnection cluster;
  private final HookRunner runner;
  private final Optional<String> raise;
  private final Optional<String> lower;

  HookFence(
      EtcdConnection cluster, HookRunner runner, Optional<String> raise, Optional<String> lower) {
    this.cluster = cluster;
    this.runner = runner;
    this.raise = raise;
    this.lower = lower;
  }

  @Override
  public void prepare() {} // the command is the user's; what it needs is not known here

  @Override
  public long raise() throws IOException, InterruptedException {
    runner.run("fence", raise);
    long before = cluster.revision();
    TimeUnit.MILLISECONDS.sleep(STILL_MILLIS);
    long after = cluster.revision();
    if (after != before) {
      throw new LodestoneException(
              "the source is still being written to: it went from revision "
                  + before
                  + " to "
                  + after
                  + " within "
                  + STILL_MILLIS
                  + " ms",
              "stop all writers and keep leases from expiring; on etcd, an alarm does both")
          .remediedBy(MigrationRemedy.ALARM_FENCE);
    }
    return after;
  }

  @Override
  public void lower() throws IOException, InterruptedException {
    runner.run("unfence", lower);
  }

  @Override
  public boolean stopsReplay() {
    return false;
  }
}
