package io.lodestone.console.monitor;

import com.google.common.base.Strings;
import io.lodestone.concurrent.Threads;
import io.lodestone.console.config.ClusterConfig;
import io.lodestone.console.request.RequestException;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;

/** All clusters of the console, and the threads that poll them. Thread-safe. */
public final class Fleet implements AutoCloseable {
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");
  private static final int MOST_OUTAGES = 50;

  private final Map<String, Cluster> clusters = new LinkedHashMap<>();
  private final Duration pollInterval;
  private final ScheduledExecutorService pollers;

  /** Reads the clusters' TLS files, and fails if they are unusable. */
  public Fleet(List<ClusterConfig> configs, Duration pollInterval, Clock clock) {
    this.pollInterval = pollInterval;
    this.pollers =
        Executors.newScheduledThreadPool(
            2 * configs.size(), Threads.numberedDaemons("console-poll"));
    for (ClusterConfig config : configs) {
      boolean sharesRepository =
          configs.stream().filter(other -> address(other).equals(address(config))).count() > 1;
      clusters.put(config.name(), new Cluster(config, sharesRepository, clock));
    }
  }

  private static Optional<String> address(ClusterConfig config) {
    return config.backup().map(backup -> backup.repository().address());
  }

  public void start() {
    clusters.values().forEach(cluster -> cluster.startPolling(pollers, pollInterval));
  }

  /** Waits until each cluster's first poll has ended, but no longer than {@code timeout}. */
  public void awaitFirstPolls(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Cluster cluster : clusters.values()) {
      cluster.awaitFirstPolls(deadline);
    }
  }

  public List<String> names() {
    return List.copyOf(clusters.keySet());
  }

  public Cluster cluster(String name) {
    return Optional.ofNullable(clusters.get(name))
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "there is no cluster '" + name + "'", "choose one of the list of clusters"));
  }

  /** One summary for each cluster, the worst first. */
  public List<ClusterSummary> summaries() {
    return clusters.values().stream()
        .map(Cluster::summary)
        .sorted(Comparator.comparing(ClusterSummary::urgency).thenComparing(Fleet::sortableName))
        .toList();
  }

  /** The last outages of all clusters, the newest first. */
  public List<Outage> outages() {
    return clusters.values().stream()
        .flatMap(cluster -> cluster.outages().stream())
        .sorted(Comparator.comparing(Outage::from).reversed())
        .limit(MOST_OUTAGES)
        .toList();
  }

  /** Pads the numbers in a name, so that {@code eu-9} comes before {@code eu-10}. */
  private static String sortableName(ClusterSummary cluster) {
    return NUMBER
        .matcher(cluster.name())
        .replaceAll(number -> Strings.padStart(number.group(), 20, '0'));
  }

  @Override
  public void close() {
    pollers.shutdownNow();
    clusters.values().forEach(Cluster::close);
  }
}
