package io.lodestone.repository.lineage;

import io.lodestone.repository.Lineage;
import io.lodestone.repository.LineageOwner;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.notes.OwnerRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the lineages that a cluster had before it was restored, migrated or lost. Stateless. */
@NullMarked
public final class Predecessors {
  private Predecessors() {}

  /**
   * The ended lineages of the cluster that {@code current} backs up, the oldest first. A cluster
   * with another name from which this one was merely cloned is not among them.
   */
  public static List<Lineage> of(Origins origins, Lineage current, List<Lineage> all)
      throws IOException {
    if (all.size() < 2) {
      return List.of();
    }
    LineageOutline head = LineageOutline.read(origins, current);
    List<LineageOutline> outlines = new ArrayList<>();
    for (Lineage lineage : all) {
      outlines.add(lineage.equals(current) ? head : LineageOutline.read(origins, lineage));
    }
    List<LineageOutline> ancestors =
        LineageFamily.group(outlines).stream()
            .flatMap(family -> family.upTo(current.clusterId()).stream())
            .flatMap(family -> family.members().stream())
            .toList();
    OwnerRecords owners = new OwnerRecords(origins);
    LineageOwner owner = owners.read(current);
    List<Lineage> found = new ArrayList<>();
    for (LineageOutline other : ancestors) {
      if (other.hasBegun()
          && head.supersedes(other)
          && !owners.read(other.lineage()).isOtherClusterThan(owner)) {
        found.add(other.lineage());
      }
    }
    return found;
  }
}
