package io.lodestone.backup.daemon;

import com.google.common.base.Throwables;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the lineages of {@code copy-to} before a cluster's first backup. The cluster is unprotected
 * meanwhile, so the wait is short. Giving up loses no data: a copy refuses to write into a
 * different lineage of the same name. Thread-safe.
 */
@NullMarked
record CopyLookup(ClusterSettings plan, RepositoryOpener opener) {
  private static final Logger LOG = LoggerFactory.getLogger(CopyLookup.class);
  private static final long TIMEOUT_SECONDS = 15;

  /** Returns empty if the copy has no lineage of the cluster, fails, or does not answer in time. */
  Optional<Lineage> newestLineage(long clusterId) throws InterruptedException {
    FutureTask<Optional<Lineage>> lookup = new FutureTask<>(() -> read(clusterId));
    // Never joined, since an interrupt does not end a blocked socket read.
    Threads.daemon("agent-" + plan.name() + "-copy-lookup", lookup).start();
    try {
      return lookup.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      LOG.atWarn()
          .addKeyValue("cluster", plan.name())
          .addKeyValue("seconds", TIMEOUT_SECONDS)
          .log("copy-to does not answer, so the backup starts without it; check that location");
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException("cannot read the lineages of copy-to", e);
    } finally {
      lookup.cancel(true);
    }
  }

  private Optional<Lineage> read(long clusterId) {
    try (ObjectStore copy = opener.openCopy()) {
      return Repository.open(copy, plan.repository().cipher()).newest(clusterId);
    } catch (IOException | LodestoneException e) {
      // That is usual before the first copy, and must never keep a backup from beginning.
      LOG.atDebug().setCause(e).log("cannot list the lineages of the second repository");
      return Optional.empty();
    }
  }
}
