package io.lodestone.console.page;

import io.lodestone.console.deletions.DeletionList;
import io.lodestone.console.monitor.ClusterSummary;
import io.lodestone.console.monitor.Fleet;
import io.lodestone.inspect.InspectionFinding.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All clusters, the worst first.
 *
 * @param deletions by the name of the cluster; only those that have any
 */
public record FleetPage(List<ClusterSummary> clusters, Map<String, DeletionList> deletions) {
  private static final int MOST_DELETIONS_A_CLUSTER = 3;

  public static FleetPage load(ConsoleRequest request) {
    Fleet fleet = request.services().fleet();
    Map<String, DeletionList> deletions = new LinkedHashMap<>();
    for (String name : fleet.names()) {
      DeletionList found = request.services().deletions().forOverview(fleet.cluster(name));
      if (!found.items().isEmpty()) {
        deletions.put(name, found.notable(MOST_DELETIONS_A_CLUSTER));
      }
    }
    return new FleetPage(fleet.summaries(), deletions);
  }

  public long count(Verdict verdict) {
    return clusters.stream()
        .filter(cluster -> cluster.verdict().equals(Optional.of(verdict)))
        .count();
  }
}
