package io.lodestone.backup.daemon;

import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.backup.metrics.MeteredStore;
import io.lodestone.repository.chain.BaseSet;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOwner;
import io.lodestone.repository.notes.OwnerRecords;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Opens the repository of one cluster, for its backup and for its scheduled tasks. All of them
 * count into the same metrics. The log has an upload limit of its own, so it never waits for a
 * task. Thread-safe.
 */
final class RepositoryOpener {
  private final ClusterSettings plan;
  private final ClusterMetrics metrics;
  private final Optional<RateLimiter> rate;

  RepositoryOpener(ClusterSettings plan, ClusterMetrics metrics) {
    this.plan = plan;
    this.metrics = metrics;
    this.rate = plan.uploadBytesPerSecond().map(bytes -> RateLimiter.create(bytes));
  }

  /** Opens the store without connecting to it yet. The caller closes it. */
  ObjectStore open() {
    ObjectStore metered = new MeteredStore(plan.repository().open(), metrics);
    return rate.isPresent() ? new RateLimitedStore(metered, rate.get(), name -> true) : metered;
  }

  /** Like {@link #open}, for the writer of the log, which must not wait for a dead connection. */
  ObjectStore openForLog() {
    return withOwnLimit(
        new MeteredStore(
            ObjectStores.openReconnecting(
                plan.repository().address(), plan.repository().credentials()),
            metrics),
        // A draft limits its own rate.
        name -> BaseSet.of(name).isEmpty());
  }

  /**
   * Creates the repository only if the settings allow it: an empty place may be a disk that is not
   * mounted.
   */
  Repository repositoryIn(ObjectStore store) throws IOException {
    if (!plan.createsRepository()) {
      RepositoryOrSnapshot.requireExisting(store);
    }
    plan.encryption().require(store, plan.repository().cipher());
    return Repository.openOrCreate(store, plan.repository().cipher());
  }

  /**
   * Whether the settings expect earlier backups, and no lineage is this cluster's, even under
   * another id.
   */
  boolean lacksExpectedBackup(Repository repository, long history) throws IOException {
    if (plan.createsRepository()) {
      return false;
    }
    ConfiguredCluster cluster =
        ConfiguredCluster.here(Optional.of(plan.name()), plan.source().endpoints());
    for (Lineage lineage : repository.lineages()) {
      if (lineage.clusterId() == history
          || new OwnerRecords(repository.origins())
                  .read(lineage)
                  .fit(cluster)
                  .compareTo(LineageOwner.Fit.UNKNOWN)
              > 0) {
        return false;
      }
    }
    return true;
  }

  /** Like {@link #open}, for the second repository, which has a rate limit of its own. */
  ObjectStore openCopy() {
    return withOwnLimit(plan.copyTo().orElseThrow().open(), name -> true);
  }

  private ObjectStore withOwnLimit(ObjectStore store, Predicate<String> limited) {
    return plan.uploadBytesPerSecond().isPresent()
        ? new RateLimitedStore(
            store, RateLimiter.create(plan.uploadBytesPerSecond().get()), limited)
        : store;
  }

  /**
   * Limits the average rate at which new objects are uploaded: each upload waits for those before
   * it. Heartbeats never wait. Thread-safe.
   */
  private static final class RateLimitedStore extends ForwardingStore {
    private final RateLimiter bytes;
    private final Predicate<String> limited;

    /**
     * @param bytes the limit per second; may be shared by several stores
     */
    RateLimitedStore(ObjectStore store, RateLimiter bytes, Predicate<String> limited) {
      super(store);
      this.bytes = bytes;
      this.limited = limited;
    }

    @Override
    public boolean create(String name, ByteString content) throws IOException {
      if (limited.test(name)) {
        double unused = bytes.acquire(Math.max(1, content.size()));
      }
      return super.create(name, content);
    }
  }
}
