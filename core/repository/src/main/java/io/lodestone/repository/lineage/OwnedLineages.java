package io.lodestone.repository.lineage;

import com.google.common.collect.Comparators;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.notes.LineageOwner.Fit;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Selects the lineages of a configured cluster by their recorded owners alone. Stateless. */
public final class OwnedLineages {
  private OwnedLineages() {}

  /**
   * The lineages that fit the cluster best, with their predecessors and with those successors that
   * are not known as other clusters, also if the order of the two is in doubt. Empty if all belong
   * to others.
   */
  public static List<Lineage> select(Origins origins, List<Lineage> all, ConfiguredCluster cluster)
      throws IOException {
    Map<Lineage, Fit> fits = new HashMap<>();
    for (Lineage lineage : all) {
      fits.put(lineage, new OwnerRecords(origins).read(lineage).fit(cluster));
    }
    Fit best = fits.values().stream().reduce(Fit.UNKNOWN, Comparators::max);
    List<Lineage> fitting = all.stream().filter(one -> fits.get(one) == best).toList();
    if (fitting.isEmpty() || fitting.size() == all.size()) {
      return fitting;
    }
    Set<Lineage> selected = new TreeSet<>(fitting);
    for (ClusterHistory history : ClusterHistory.read(origins, all)) {
      for (Lineage other : history.members().stream().map(LineageOutline::lineage).toList()) {
        boolean foreign = fits.get(other) == Fit.FOREIGN;
        if (fitting.stream()
            .anyMatch(
                own ->
                    history.supersedes(own, other)
                        || (!foreign
                            && (history.supersedes(other, own)
                                || history.isRecordedPair(own, other))))) {
          selected.add(other);
        }
      }
    }
    return List.copyOf(selected);
  }
}
