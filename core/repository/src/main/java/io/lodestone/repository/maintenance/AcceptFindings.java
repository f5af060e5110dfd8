package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.CheckResults;
import io.lodestone.repository.notes.LineageOrigin;
import io.lodestone.repository.notes.SnapshotComparisons;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupRollback;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verdict.BackupVerdict.Finding;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import io.lodestone.repository.verdict.LateRevisionFinder;
import io.lodestone.repository.verdict.RollbackCheck;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Records that a person accepts the losses that a verdict reports, and that the lineage is the one
 * in use. Deletes nothing. It proves that no finding remains which it should have settled.
 *
 * @param memory what this machine has seen stored; empty for a caller that remembers nothing
 * @param cluster its name in the settings, if they are used
 */
public record AcceptFindings(
    Repository repository,
    Lineage lineage,
    Optional<SeenEntries> memory,
    Optional<String> cluster,
    Clock clock)
    implements Operation<AcceptFindings.Planned, AcceptFindings.Result> {
  private static final Set<Kind> ACCEPTABLE =
      Set.of(
          Kind.DATA_LOST,
          Kind.MEMBER_DIVERGED,
          Kind.SNAPSHOT_DIFFERS,
          Kind.HISTORY_DAMAGED,
          Kind.LINEAGE_AMBIGUOUS,
          Kind.LATE_REVISIONS);

  /** What is reported now. */
  public record Planned(
      Target.Backup backup, BackupVerdict verdict, Optional<BackupRollback> rollback)
      implements Plan {
    @Override
    public List<Target> targets() {
      return List.of(backup);
    }
  }

  /**
   * What is reported afterwards.
   *
   * @param replaced the lineages that this one has now taken the place of
   */
  public record Result(List<Finding> remaining, List<Lineage> replaced) {}

  @Override
  public Planned plan() throws IOException {
    Optional<SeenEntry> seen = seen();
    return new Planned(
        new Target.Backup(repository.location()),
        new BackupAudit(repository, lineage, clock).run(),
        seen.isPresent()
            ? new RollbackCheck(repository, clock).find(seen.get())
            : Optional.empty());
  }

  /** A rollback may have removed the whole history that the machine has seen. */
  private Optional<SeenEntry> seen() throws IOException {
    if (memory.isEmpty()) {
      return Optional.empty();
    }
    Optional<SeenEntry> own = memory.get().find(repository.location(), cluster, lineage);
    return own.isPresent() ? own : memory.get().find(repository.location(), cluster);
  }

  @Override
  public Result act(Planned plan, Consent consent) throws IOException {
    accept(repository, lineage);
    if (plan.verdict().has(Kind.HISTORY_DAMAGED)) {
      new CheckResults(repository.log(plan.verdict().lineage()))
          .acceptDamage(plan.verdict().damage());
    }
    List<Lineage> replaced = new Successions(repository).recordChoice(lineage, clock.instant());
    if (plan.rollback().isPresent()) {
      memory.orElseThrow().forget(plan.rollback().get().missing());
    }
    return new Result(new BackupAudit(repository, lineage, clock).run().findings(), replaced);
  }

  /**
   * Records that a person knows of the loss of data or the damage with which a lineage began. The
   * verdict no longer shows it, and restores take the lineage without asking. The same goes for
   * differences from snapshots, and for revisions that were read from a diverged member.
   */
  public static void accept(Repository repository, Lineage lineage) throws IOException {
    new SnapshotComparisons(repository.log(lineage)).accept();
    new MemberChecks(repository.log(lineage)).accept();
    Optional<LineageOrigin> origin = repository.origins().of(lineage);
    if (origin.isPresent()) {
      repository.origins().record(lineage, origin.get().accept());
    }
    new LateRevisionFinder(repository, lineage).find().accept().record(repository.log(lineage));
  }

  @Override
  public List<Shortfall> prove(Planned plan, Result result) {
    return result.remaining().stream()
        .filter(found -> ACCEPTABLE.contains(found.kind()))
        .map(found -> new Shortfall("not settled: " + found.text(), found.hint(), found.remedies()))
        .toList();
  }
}
