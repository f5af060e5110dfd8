package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.monitor.Cluster;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the keys of running clusters as trees, and prepares the large folders that a person is
 * about to open. Asks nothing unless somebody has opened a page. Thread-safe.
 */
final class LiveTrees implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LiveTrees.class);
  private static final int WAITING_PREPARATIONS = 2;

  private final int pageSize;
  private final Set<String> opened = ConcurrentHashMap.newKeySet();

  /** By the cluster's name, so that a slow cluster delays no other. */
  private final Map<String, ExecutorService> threads = new ConcurrentHashMap<>();

  LiveTrees(int pageSize) {
    this.pageSize = pageSize;
  }

  /** A page at a revision, 0 for the newest. */
  TreeLevel level(Cluster cluster, long revision, ByteString prefix, ByteString from) {
    return cluster.tree().levelAt(cluster.connection(), revision, prefix, from, pageSize);
  }

  /** Prepares the top of the tree, once. A cluster in trouble is spared until it is well again. */
  void prepareTop(Cluster cluster) {
    if (isWell(cluster) && opened.add(cluster.name())) {
      ByteString root = cluster.config().rootPrefix();
      inBackground(cluster, () -> cluster.tree().prepare(cluster.connection(), root, pageSize));
    }
  }

  /** Prepares the large folders of a page that is shown, and its next page. */
  void prepareAfter(Cluster cluster, ByteString prefix, ByteString from, TreeLevel shown) {
    if (isWell(cluster)) {
      inBackground(
          cluster,
          () -> cluster.tree().prepareAfter(cluster.connection(), prefix, from, shown, pageSize));
    }
  }

  private static boolean isWell(Cluster cluster) {
    return cluster.health().hasLeader() && cluster.health().alarms().isEmpty();
  }

  private void inBackground(Cluster cluster, Runnable preparation) {
    threads
        .computeIfAbsent(cluster.name(), any -> newThread())
        .execute(
            () -> {
              try {
                preparation.run();
              } catch (LodestoneException e) {
                LOG.atDebug()
                    .setCause(e)
                    .addKeyValue("cluster", cluster.name())
                    .log("the tree is not prepared; its pages report why");
              }
            });
  }

  /** If preparations queue up, the oldest is dropped: its page is no longer shown. */
  private static ExecutorService newThread() {
    return BackgroundThreads.droppingOldest(
        Threads.numberedDaemons("console-tree"), WAITING_PREPARATIONS);
  }

  @Override
  public void close() {
    threads.values().forEach(ExecutorService::shutdownNow);
  }
}
