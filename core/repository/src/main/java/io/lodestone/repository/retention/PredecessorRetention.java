package io.lodestone.repository.retention;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lineage.LineageOutline;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Applies a cluster's retention policy to its earlier lineages. Their ages count back from the end
 * of the current lineage, and not from their own. The last base of each, the log after it, and
 * marked revisions always stay. Confined to one thread.
 */
@NullMarked
public final class PredecessorRetention {
  private final Repository repository;
  private final Origins origins;
  private final Lineage current;

  public PredecessorRetention(Repository repository, Lineage current) {
    this.repository = repository;
    this.origins = repository.origins();
    this.current = current;
  }

  /**
   * An earlier lineage.
   *
   * @param keptBecause why nothing of it may expire now; empty if it can be thinned
   */
  public record Predecessor(Lineage lineage, Optional<String> keptBecause) {}

  /** The predecessors, the oldest first. */
  public List<Predecessor> list() throws IOException {
    List<Lineage> earlier = new Successions(repository).before(current);
    if (earlier.isEmpty()) {
      return List.of();
    }
    Set<String> lost =
        LineageOutline.read(origins, current).losses().stream()
            .map(LineageOrigin.Loss::lineage)
            .collect(Collectors.toSet());
    boolean reliable = BackupVerdict.read(repository, current).problem().isEmpty();
    List<Predecessor> predecessors = new ArrayList<>();
    for (Lineage lineage : earlier) {
      predecessors.add(new Predecessor(lineage, keptBecause(lineage, lost, reliable)));
    }
    return predecessors;
  }

  private Optional<String> keptBecause(Lineage lineage, Set<String> lost, boolean reliable)
      throws IOException {
    if (lost.contains(lineage.toString())) {
      return Optional.of("it has the only copy of data that the cluster lost");
    }
    if (!reliable) {
      return Optional.of("the current backup has a problem");
    }
    boolean badEnd =
        BackupVerdict.read(repository, lineage).has(BackupVerdict.Kind.NEWEST_DAMAGED)
            || new MemberChecks(repository.log(lineage)).read().open().isPresent();
    return badEnd ? Optional.of("its newest point cannot be relied on") : Optional.empty();
  }

  /** What would expire of a predecessor; empty if it is kept whole. Changes nothing. */
  public Optional<ExpiryPlan> plan(Predecessor predecessor, RetentionPolicy policy, Instant now)
      throws IOException {
    if (predecessor.keptBecause().isPresent()) {
      return Optional.empty();
    }
    Lineage lineage = predecessor.lineage();
    return Optional.of(
        new ExpiryPlanner(origins.log(lineage))
            .planBefore(RecoveryPointIndex.read(origins.log(current)), policy, now));
  }
}
