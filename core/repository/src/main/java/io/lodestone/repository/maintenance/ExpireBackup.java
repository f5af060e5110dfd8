package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.ExpiryReport;
import io.lodestone.repository.retention.PredecessorRetention;
import io.lodestone.repository.retention.PredecessorRetention.Predecessor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes what a retention policy does not keep. It proves that the end of each kept run, and each
 * marked revision, can still be restored.
 */
public final class ExpireBackup implements Operation<ExpireBackup.Planned, List<ExpiryReport>> {
  private final Repository repository;
  private final Lineage lineage;
  private final RetentionPolicy keep;
  private final boolean withPredecessors;
  private final Clock clock;

  /**
   * @param withPredecessors whether the cluster's earlier lineages are thinned too
   */
  public ExpireBackup(
      Repository repository,
      Lineage lineage,
      RetentionPolicy keep,
      boolean withPredecessors,
      Clock clock) {
    this.repository = repository;
    this.lineage = lineage;
    this.keep = keep;
    this.withPredecessors = withPredecessors;
    this.clock = clock;
  }

  /**
   * What would expire.
   *
   * @param restorable what can be restored now, of each lineage from which something expires
   */
  public record Planned(
      Target.Backup backup,
      ExpiryPlan current,
      List<Earlier> earlier,
      Map<Lineage, List<Range>> restorable)
      implements Plan {
    public Planned {
      earlier = List.copyOf(earlier);
      restorable = Map.copyOf(restorable);
    }

    @Override
    public List<Target> targets() {
      return List.of(backup);
    }
  }

  /** An earlier lineage, which has no plan if it is kept whole. */
  public record Earlier(Predecessor predecessor, Optional<ExpiryPlan> plan) {}

  @Override
  public Planned plan() throws IOException {
    ExpiryPlan current = new ExpiryPlanner(repository.log(lineage)).plan(keep, clock.instant());
    List<ExpiryPlan> all = new ArrayList<>(List.of(current));
    List<Earlier> earlier = new ArrayList<>();
    if (withPredecessors) {
      PredecessorRetention retention = new PredecessorRetention(repository, lineage);
      for (Predecessor one : retention.list()) {
        Optional<ExpiryPlan> plan = retention.plan(one, keep, clock.instant());
        earlier.add(new Earlier(one, plan));
        plan.ifPresent(all::add);
      }
    }
    Map<Lineage, List<Range>> restorable = new HashMap<>();
    for (ExpiryPlan plan : all) {
      if (!plan.stale().isEmpty()) {
        restorable.put(plan.lineage(), RepositoryDescriber.restorable(repository, plan.lineage()));
      }
    }
    return new Planned(new Target.Backup(repository.location()), current, earlier, restorable);
  }

  @Override
  public List<ExpiryReport> act(Planned plan, Consent consent) throws IOException {
    List<ExpiryReport> done = new ArrayList<>();
    done.add(Expiry.run(repository, plan.current(), keep, clock));
    // That expiry may have found damage, after which the earlier lineages must stay.
    List<Predecessor> present =
        plan.earlier().isEmpty() ? List.of() : new PredecessorRetention(repository, lineage).list();
    for (Earlier one : plan.earlier()) {
      if (one.plan().isPresent() && present.contains(one.predecessor())) {
        done.add(Expiry.run(repository, one.plan().get()));
      }
    }
    return done;
  }

  @Override
  public List<Shortfall> prove(Planned plan, List<ExpiryReport> done) throws IOException {
    List<Shortfall> shortfalls = new ArrayList<>();
    for (ExpiryReport report : done) {
      report.refused().stream().findFirst().map(ExpireBackup::refused).ifPresent(shortfalls::add);
      List<Range> before = plan.restorable().getOrDefault(report.plan().lineage(), List.of());
      if (!before.isEmpty()) {
        findLost(report.plan(), before).ifPresent(shortfalls::add);
      }
    }
    for (Earlier one : plan.earlier()) {
      Lineage earlier = one.predecessor().lineage();
      if (one.plan().isPresent()
          && done.stream().noneMatch(report -> report.plan().lineage().equals(earlier))) {
        shortfalls.add(
            new Shortfall(
                "lineage " + earlier + " was not thinned, because it may be needed now",
                "look at the verdict on the current backup",
                RepositoryRemedy.DESCRIBE));
      }
    }
    return shortfalls;
  }

  private static Shortfall refused(ExpiryReport.Refusal first) {
    return new Shortfall(
        "some expired objects were not deleted, the first being "
            + first.object()
            + ": "
            + first.message(),
        "the next expiry will retry; if the store refused, the bucket may have object lock enabled");
  }

  private Optional<Shortfall> findLost(ExpiryPlan done, List<Range> before) throws IOException {
    List<Range> after = RepositoryDescriber.restorable(repository, done.lineage());
    Stream<Long> marked =
        done.marks().stream().filter(mark -> !mark.hasRunOut(clock.instant())).map(Mark::revision);
    return Stream.concat(done.kept().stream().map(ExpiryPlan.Kept::lastRevision), marked)
        .filter(revision -> has(before, revision) && !has(after, revision))
        .findFirst()
        .map(
            revision ->
                new Shortfall(
                    "revision "
                        + revision
                        + " of lineage "
                        + done.lineage()
                        + " was to be kept, but can no longer be restored",
                    "check whether another expiry runs with a shorter policy, and verify the backup",
                    RepositoryRemedy.VERIFY));
  }

  private static boolean has(List<Range> ranges, long revision) {
    return ranges.stream()
        .anyMatch(range -> range.firstRevision() <= revision && revision <= range.lastRevision());
  }
}
