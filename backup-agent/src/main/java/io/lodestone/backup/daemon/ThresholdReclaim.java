package io.lodestone.backup.daemon;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.client.ClientOptions;
import io.lodestone.concurrent.Backoff;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimResult;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the task {@code reclaim} whenever a member has reached a share of its quota. Each run halts
 * the members in turn, so runs that follow each other are kept further and further apart. Confined
 * to the thread of the tasks.
 */
@NullMarked
final class ThresholdReclaim {
  private static final Logger LOG = LoggerFactory.getLogger(ThresholdReclaim.class);
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(5);
  private static final Duration LONGEST_PAUSE = Duration.ofHours(6);

  private final ClusterSettings plan;
  private final Supplier<ClientOptions> source;
  private final RepositoryOpener door;
  private final Clock clock;
  private final Backoff pauses = Backoff.doubling(FIRST_PAUSE, LONGEST_PAUSE);
  private Instant pausedUntil = Instant.EPOCH;
  private boolean failing;

  ThresholdReclaim(
      ClusterSettings plan, Supplier<ClientOptions> source, RepositoryOpener door, Clock clock) {
    this.plan = plan;
    this.source = source;
    this.door = door;
    this.clock = clock;
  }

  /** Returns whether there is a success to record: space was reclaimed, or a failure is over. */
  boolean run() throws IOException, InterruptedException {
    boolean hasFailed = failing;
    failing = true;
    Reclaim reclaim = Reclaim.of(source.get()).withFallbackQuota(plan.quotaBytes());
    Instant now = clock.instant();
    if (!reclaim.isAbove(plan.reclaimPercent())) {
      failing = false;
      if (now.isAfter(pausedUntil.plus(LONGEST_PAUSE))) {
        pauses.reset();
      }
      return hasFailed;
    }
    if (now.isBefore(pausedUntil)) {
      failing = hasFailed;
      return false;
    }
    pausedUntil = now.plus(pauses.next());
    reclaim(reclaim);
    failing = false;
    return true;
  }

  private void reclaim(Reclaim cluster) throws IOException, InterruptedException {
    try (ObjectStore store = door.open()) {
      Reclaim reclaim = cluster.backedUpIn(Repository.open(store, plan.repository().cipher()));
      ReclaimResult result =
          reclaim
              .reportingTo(step -> LOG.atInfo().addKeyValue("cluster", plan.name()).log(step))
              .run(Consent.NONE)
              .requireComplete();
      if (result.isAbove(plan.reclaimPercent())) {
        throw new LodestoneException(
            "a member still uses " + plan.reclaimPercent() + " % of its quota: " + result.summary(),
            "delete keys, or raise the quota or the threshold");
      }
    }
  }
}
