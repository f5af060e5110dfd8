package io.lodestone.console.page;

import io.lodestone.console.monitor.ClusterSummary;
import io.lodestone.inspect.InspectionFinding.Verdict;
import java.util.List;
import java.util.Optional;

/** All clusters, the worst first. */
public record FleetPage(List<ClusterSummary> clusters) {
  public static FleetPage load(ConsoleRequest request) {
    return new FleetPage(request.services().fleet().summaries());
  }

  public long count(Verdict verdict) {
    return clusters.stream()
        .filter(cluster -> cluster.verdict().equals(Optional.of(verdict)))
        .count();
  }
}
