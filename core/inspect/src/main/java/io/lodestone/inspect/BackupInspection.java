package io.lodestone.inspect;

import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupJudge;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verdict.VerdictLimits;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the {@link BackupVerdict} on a cluster's backup, whether it has gaps, and whether its
 * bucket keeps and locks versions.
 */
final class BackupInspection implements Inspection {
  private final Repository repository;
  private final Lineage lineage;
  private final Optional<SeenEntry> lastSeen;
  private final VerdictLimits limits;
  private final Clock clock;

  /**
   * @param repository the caller closes it
   * @param lastSeen the newest entry that this machine has seen stored
   */
  BackupInspection(
      Repository repository,
      Lineage lineage,
      Optional<SeenEntry> lastSeen,
      VerdictLimits limits,
      Clock clock) {
    this.repository = repository;
    this.lineage = lineage;
    this.lastSeen = lastSeen;
    this.limits = limits;
    this.clock = clock;
  }

  @Override
  public String name() {
    return "backup";
  }

  @Override
  public List<InspectionFinding> inspect() throws IOException {
    LineageDescription described = RepositoryDescriber.describe(repository, lineage);
    BackupVerdict verdict = BackupJudge.verdict(repository, lineage, lastSeen, limits, clock);
    List<InspectionFinding> seen = new ArrayList<>();
    verdict.findings().forEach(found -> seen.add(finding(found)));
    verdict.restorable().map(this::end).ifPresent(seen::add);
    if (!described.gaps().isEmpty()) {
      seen.add(
          InspectionFinding.warning(
              lineage.toString(),
              Quantities.count(described.gaps().size(), "gap")
                  + ": revisions were compacted before they were backed up",
              "keep an agent running, and have the source's auto-compaction keep at least a"
                  + " few minutes"));
    }
    seen.add(
        InspectionFinding.fine(
            lineage.toString(),
            Quantities.count(described.bases().size(), "base")
                + ", "
                + Quantities.count(described.objects(), "object")));
    verdict
        .matchedSnapshot()
        .ifPresent(
            match ->
                seen.add(
                    InspectionFinding.fine(
                        lineage.toString(),
                        "equal to a snapshot of the cluster at revision "
                            + match.revision()
                            + ", "
                            + Quantities.time(match.at()))));
    verdict.proved().map(this::proof).ifPresent(seen::add);
    repository
        .store()
        .protection()
        .ifPresent(bucket -> seen.add(InspectionFinding.fine("bucket", bucket.describe())));
    return seen;
  }

  private InspectionFinding finding(BackupVerdict.Finding found) {
    InspectionFinding finding =
        found.kind().isProblem()
            ? InspectionFinding.problem(lineage.toString(), found.text(), found.hint())
            : InspectionFinding.warning(lineage.toString(), found.text(), found.hint());
    return finding.remediedBy(found.remedies());
  }

  private InspectionFinding end(BackupVerdict.Point last) {
    return InspectionFinding.fine(
        lineage.toString(),
        "complete up to revision " + last.revision() + ", as of " + Quantities.time(last.at()));
  }

  private InspectionFinding proof(BackupVerdict.Proof proof) {
    return InspectionFinding.fine(
        lineage.toString(),
        "proved at revision " + proof.revision() + ", " + Quantities.time(proof.at()));
  }
}
