package io.lodestone.console.page;

import io.lodestone.console.deletions.DeletionList;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.ClusterSummary;
import io.lodestone.console.monitor.CompactionAdvice;
import io.lodestone.console.monitor.Concern;
import io.lodestone.console.monitor.MemberHealth;
import io.lodestone.console.monitor.MetricHistory.Metric;
import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Formats;
import io.lodestone.settings.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One cluster's members and charts, from the last polls.
 *
 * @param id the cluster id in hex; empty if no member has ever answered
 * @param suggestedCompaction the revision to offer for a compaction
 */
public record ClusterPage(
    Optional<String> id,
    ClusterSummary summary,
    RestoreReadiness restore,
    List<MemberHealth> members,
    Optional<Failure> backupFailure,
    List<Chart> charts,
    long suggestedCompaction,
    DeletionList deletions) {
  private static final int MOST_DELETIONS = 5;

  /** The lengths of the charts that the page offers. */
  public static final List<String> WINDOWS = List.of("15m", "1h", "6h");

  public static ClusterPage load(ConsoleRequest request) {
    Cluster cluster = request.cluster();
    Duration window =
        request.parameters().value("window", Durations::positive).orElse(Duration.ofHours(1));
    Instant now = cluster.clock().instant();
    List<Chart> charts =
        Stream.of(Metric.values())
            .filter(metric -> metric != Metric.BACKUP_LAG || cluster.config().backup().isPresent())
            .map(metric -> Chart.of(metric, cluster.history(), now.minus(window), now))
            .toList();
    ClusterSummary summary = cluster.summary();
    return new ClusterPage(
        cluster.health().lastSeen().map(seen -> seen.clusterId().toString()),
        summary,
        RestoreReadiness.of(cluster.backupHealth(), summary.concerns()),
        cluster.health().members(),
        cluster.backupHealth().flatMap(BackupHealth::failure),
        charts,
        CompactionAdvice.suggested(cluster),
        request.services().deletions().forOverview(cluster).notable(MOST_DELETIONS));
  }

  /** The concerns about the backup that {@link #restore} does not already state. */
  public List<Concern> backupConcerns() {
    return summary.concerns().stream()
        .filter(concern -> concern.kind().page().equals("backups"))
        .filter(
            concern ->
                concern.kind() != Concern.Kind.NOT_BACKED_UP
                    && concern.kind() != Concern.Kind.BACKUP_FAILS)
        .toList();
  }

  public List<Concern> otherConcerns() {
    return summary.concerns().stream()
        .filter(concern -> !concern.kind().page().equals("backups"))
        .toList();
  }

  /** The present value of a chart. What the members report is unknown while none answers. */
  public String reading(Chart chart) {
    boolean unknown =
        chart.metric() == Metric.BACKUP_LAG
            ? summary.recoveryPointSeconds().isEmpty()
            : summary.answering() == 0;
    return unknown ? Formats.UNKNOWN : chart.latest();
  }
}
