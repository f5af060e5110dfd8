package io.lodestone.repository.resolve;

import com.google.common.collect.Lists;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeletionHistory;
import io.lodestone.repository.deletions.DeletionIncident;
import io.lodestone.repository.deletions.DeletionReports;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.LineageOrigin.Loss;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.Origins;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the moments that matter in a lineage and its predecessors. Confined to one thread. */
final class MomentFinder {

  private final Repository repository;
  private final Origins origins;
  private final Lineage current;

  public MomentFinder(Repository repository, Lineage current) {
    this.repository = repository;
    this.origins = repository.origins();
    this.current = current;
  }

  /** The newest point, then the others, the latest first. */
  public List<RecoveryMoment> all() throws IOException {
    List<RecoveryMoment> moments = new ArrayList<>(losses());
    moments.addAll(massDeletions());
    for (Lineage lineage : ancestry()) {
      Map<Long, DeletionIncident> reported = new DeletionReports(repository, lineage).byRevision();
      for (Mark mark : new Marks(repository.log(lineage)).list()) {
        if (moments.stream()
            .anyMatch(one -> one.lineage().equals(lineage) && one.revision() == mark.revision())) {
          continue;
        }
        moments.add(
            new RecoveryMoment(
                RecoveryMoment.Kind.MARK,
                lineage,
                mark.revision(),
                timeOf(lineage, mark),
                mark.until().isPresent()
                    ? "before "
                        + Optional.ofNullable(reported.get(mark.revision()))
                            .map(DeletionIncident::description)
                            .orElse("a mass deletion that the agent has reported")
                    : "a mark"));
      }
    }
    moments.sort(
        Comparator.comparing(RecoveryMoment::at)
            .thenComparing(RecoveryMoment::revision)
            .reversed());
    String newest = losses().isEmpty() ? "the newest state" : "the newest state, after the loss";
    end(current, RecoveryMoment.Kind.NEWEST, newest).ifPresent(moment -> moments.add(0, moment));
    return moments;
  }

  /** The ends of the lineages after which the cluster came back with less data, oldest first. */
  public List<RecoveryMoment> losses() throws IOException {
    List<RecoveryMoment> moments = new ArrayList<>();
    for (Loss loss : origins.of(current).map(LineageOrigin::losses).orElse(List.of())) {
      end(
              Lineage.parse(loss.lineage()).orElse(current),
              RecoveryMoment.Kind.BEFORE_LOSS,
              "before the cluster came back at revision " + loss.revisionAfter())
          .ifPresent(moments::add);
    }
    return moments;
  }

  private Optional<RecoveryMoment> end(Lineage lineage, RecoveryMoment.Kind kind, String text)
      throws IOException {
    return LogTail.read(repository.log(lineage))
        .map(tail -> new RecoveryMoment(kind, lineage, tail.revision(), tail.at(), text));
  }

  /** The last mass deletion and some before it, oldest first. */
  private List<RecoveryMoment> massDeletions() throws IOException {
    for (Lineage lineage : ancestry()) {
      List<DeletionIncident> found = new DeletionHistory(repository, lineage).list();
      if (!found.isEmpty()) {
        return found.stream().map(one -> moment(lineage, one)).toList();
      }
    }
    return List.of();
  }

  /**
   * Returns the point before the last mass deletion. Fails with the candidates if that may mean
   * several.
   *
   * @param doubts receives what the backup does not show of its start
   */
  public Optional<RecoveryMoment> lastMassDeletion(Consumer<String> doubts) throws IOException {
    for (Lineage lineage : ancestry()) {
      Optional<DeletionIncident> last = new DeletionHistory(repository, lineage).last(doubts);
      if (last.isPresent()) {
        return Optional.of(moment(lineage, last.get()));
      }
    }
    return Optional.empty();
  }

  /** A mark may be set long after its revision. Its own time stands in if the log is damaged. */
  private Instant timeOf(Lineage lineage, Mark mark) throws IOException {
    RepositorySource source = new RepositorySource(repository, lineage);
    return Damage.ifIntact(() -> source.recoveryPoints().timeOf(mark.revision()))
        .orElse(mark.markedAt());
  }

  private static RecoveryMoment moment(Lineage lineage, DeletionIncident deletion) {
    return new RecoveryMoment(
        RecoveryMoment.Kind.BEFORE_MASS_DELETION,
        lineage,
        deletion.revision(),
        deletion.at(),
        "before " + deletion.description());
  }

  /** The lineages that were in use, the latest first. For a clone, those of its source follow. */
  public Set<Lineage> ancestry() throws IOException {
    Set<Lineage> lineages = new LinkedHashSet<>(List.of(current));
    lineages.addAll(Lists.reverse(new Successions(repository).before(current)));
    lineages.addAll(origins.predecessors(current));
    return lineages;
  }
}
