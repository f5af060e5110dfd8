package io.lodestone.migrate.run;

import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.fence.Fence;
import java.time.Duration;

/** What cutover, rollback and lease protection work with. A simulation can provide all of it. */
public record RunContext(
    MigrationOptions options,
    MigrationStateTracker tracker,
    Cluster source,
    Cluster destination,
    Fence fence,
    ClientSwitches clients) {

  public Scheduler scheduler() {
    return tracker.scheduler();
  }

  /** Repeats requests while a cluster is away, for {@code timeout} at most. */
  public RetryingCalls retries(Duration timeout) {
    return new RetryingCalls(timeout, scheduler());
  }

  /** The source's last revision before the cutover. Call it after the fence. */
  public long cutoverRevision() {
    return tracker.journal().state().finalRevision().orElseThrow();
  }
}
