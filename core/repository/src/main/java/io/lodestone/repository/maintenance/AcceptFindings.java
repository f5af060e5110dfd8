package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.BackupRollback;
import io.lodestone.repository.BackupVerdict;
import io.lodestone.repository.BackupVerdict.Finding;
import io.lodestone.repository.BackupVerdict.Kind;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.SeenEntry;
import io.lodestone.repository.state.SeenEntries;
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
        repository.audit(lineage, clock).run(),
        seen.isPresent() ? repository.rollbackCheck(clock).find(seen.get()) : Optional.empty());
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
    repository.accept(lineage);
    if (plan.verdict().has(Kind.HISTORY_DAMAGED)) {
      repository.acceptDamage(plan.verdict());
    }
    List<Lineage> replaced = repository.successions().recordChoice(lineage, clock.instant());
    if (plan.rollback().isPresent()) {
      memory.orElseThrow().forget(plan.rollback().get().missing());
    }
    return new Result(repository.audit(lineage, clock).run().findings(), replaced);
  }

  @Override
  public List<Shortfall> prove(Planned plan, Result result) {
    return result.remaining().stream()
        .filter(found -> ACCEPTABLE.contains(found.kind()))
        .map(found -> new Shortfall("not settled: " + found.text(), found.hint(), found.remedies()))
        .toList();
  }
}
