package io.lodestone.repository.verdict;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.UnreachableStoreException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict.Finding;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Completes an audit's {@link BackupVerdict} with what depends on who asks, and when: whether the
 * keys at hand read the backup, whether it was rolled back, and whether it is late or untested.
 * {@code status}, {@code inspect}, the console and the operator all show its result.
 *
 * <p>It reads the repository once, and can then judge any number of verdicts. Immutable.
 */
@NullMarked
public final class BackupJudge {
  private static final Duration UNTIL_FIRST_DRILL = Duration.ofDays(1);

  private final VerdictLimits limits;

  /** Why the backup cannot be read, or that it was rolled back. */
  private final Optional<Finding> obstacle;

  /** The verdicts on earlier lineages, if this one has never passed a drill. */
  private final List<BackupVerdict> earlier;

  private BackupJudge(
      VerdictLimits limits, Optional<Finding> obstacle, List<BackupVerdict> earlier) {
    this.limits = limits;
    this.obstacle = obstacle;
    this.earlier = List.copyOf(earlier);
  }

  /** Audits a lineage, and returns the whole verdict. Writes nothing. */
  public static BackupVerdict verdict(
      Repository repository,
      Lineage lineage,
      Optional<SeenEntry> seen,
      VerdictLimits limits,
      Clock clock)
      throws IOException {
    // The time that a long audit takes is no delay of the backup.
    Instant asked = clock.instant();
    BackupVerdict audited = new BackupAudit(repository, lineage, clock).run();
    return read(repository, lineage, seen, limits, clock).judge(audited, asked);
  }

  /**
   * Tries the keys, and looks for a rollback.
   *
   * @param seen the newest entry that the caller knows to have been stored
   */
  public static BackupJudge read(
      Repository repository,
      Lineage lineage,
      Optional<SeenEntry> seen,
      VerdictLimits limits,
      Clock clock)
      throws IOException {
    Optional<Finding> obstacle = tryKeys(repository, lineage);
    if (obstacle.isEmpty() && seen.isPresent()) {
      obstacle = new RollbackCheck(repository, clock).find(seen.get()).map(BackupJudge::rolledBack);
    }
    List<BackupVerdict> earlier = new ArrayList<>();
    if (new DrillProofs(repository.log(lineage)).last().isEmpty()) {
      for (Lineage before : new Successions(repository).before(lineage)) {
        earlier.add(BackupVerdict.read(repository, before));
      }
    }
    return new BackupJudge(limits, obstacle, earlier);
  }

  private static Optional<Finding> tryKeys(Repository repository, Lineage lineage)
      throws IOException {
    try {
      KeysetCheck.require(new RepositorySource(repository, lineage));
      return Optional.empty();
    } catch (UnreachableStoreException e) {
      throw e;
    } catch (LodestoneException e) {
      return Optional.of(
          new Finding(Kind.UNREADABLE, String.valueOf(e.getMessage()), e.hint(), e.remedies()));
    }
  }

  private static Finding rolledBack(BackupRollback found) {
    return new Finding(
        Kind.ROLLED_BACK, found.text(), found.hint(), List.of(RepositoryRemedy.ACCEPT));
  }

  /**
   * Returns the whole verdict.
   *
   * @param now when the reading of {@code audited} began
   */
  public BackupVerdict judge(BackupVerdict audited, Instant now) {
    return judge(audited, audited.restorable().map(BackupVerdict.Point::at), now);
  }

  /** The same for the writer of the backup, which knows a newer point than its last audit. */
  public BackupVerdict judge(BackupVerdict audited, Optional<Instant> newest, Instant now) {
    List<Finding> findings = new ArrayList<>(audited.findings());
    obstacle.ifPresent(findings::add);
    newest.flatMap(at -> limits.judgeDelay(at, now)).ifPresent(findings::add);
    if (isDrillOverdue(audited, now)) {
      findings.add(
          new Finding(
              Kind.UNPROVED,
              "no drill has proved it in the last " + drillPeriod(),
              "test that it can be restored",
              List.of(RepositoryRemedy.RUN_DRILL)));
    }
    boolean readable = obstacle.filter(found -> found.kind() == Kind.UNREADABLE).isEmpty();
    return new BackupVerdict(
        audited.lineage(),
        audited.restorable().filter(point -> readable),
        audited.proved(),
        audited.checkedAt(),
        findings,
        audited.damage(),
        audited.matchedSnapshot());
  }

  private String drillPeriod() {
    return limits.drillAge().equals(Duration.ofDays(7))
        ? "week"
        : Quantities.duration(limits.drillAge());
  }

  /** A new lineage continues the drills of those before it, and has at least a day for its own. */
  private boolean isDrillOverdue(BackupVerdict verdict, Instant now) {
    boolean isNew =
        verdict.proved().isEmpty()
            && earlier.stream()
                .flatMap(one -> one.restorable().stream())
                .anyMatch(end -> end.at().plus(UNTIL_FIRST_DRILL).isAfter(now));
    return !isNew
        && Stream.concat(Stream.of(verdict), earlier.stream())
            .flatMap(one -> one.proved().stream())
            .noneMatch(proof -> proof.at().plus(limits.drillAge()).isAfter(now));
  }
}
