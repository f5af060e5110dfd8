package io.lodestone.cli.backup;

import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.option.LineageOption;
import io.lodestone.cli.option.RepositoryOrSnapshotOption;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.notes.AgentBuild;
import io.lodestone.repository.notes.AgentBuilds;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements {@code backup describe}, which shows the revisions and times to which a cluster can be
 * restored.
 */
@Command(
    name = "describe",
    mixinStandardHelpOptions = true,
    description =
        "Shows whether the backup can be restored and up to when, any gaps, and which"
            + " agent is writing it.",
    footerHeading = "%nExample:%n",
    footer = "  lodestone backup describe --repository file:/backups/prod")
public final class BackupDescribeCommand implements Callable<Ending> {
  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Ending call() throws IOException {
    try (Repository stored = repository.open()) {
      Repository opened = stored.forReport();
      Lineage chosen = lineage.choose(opened);
      List<Mark> marks = new Marks(opened.log(chosen)).list();
      Optional<DrillProof> proof = new DrillProofs(opened.log(chosen)).last();
      Optional<SourceHash> hash = new SourceHashes(opened.log(chosen)).newestComparable();
      BackupVerdict verdict = new BackupAudit(opened, chosen, Clock.systemUTC()).run();
      Report report =
          report(
              RepositoryDescriber.describe(opened, chosen),
              RepositoryDescriber.restorable(opened, verdict),
              marks,
              proof,
              hash);
      addVerdict(report, verdict);
      report.list("agentBuilds");
      for (AgentBuild agent : new AgentBuilds(opened.log(chosen)).read()) {
        report.row(
            "agentBuilds",
            "version",
            agent.build().version(),
            "commit",
            agent.build().commit(),
            "since",
            agent.since());
      }
      report.list("otherLineages");
      for (Lineage other : opened.lineages()) {
        if (!other.equals(chosen)) {
          report.row("otherLineages", "otherLineage", other);
        }
      }
      output.print(report);
      return Ending.COMPLETE;
    }
  }

  private static void addVerdict(Report report, BackupVerdict verdict) {
    report
        .fact("fine", verdict.problem().isEmpty())
        .fact("verdict", verdict.summary())
        .list("findings");
    verdict
        .matchedSnapshot()
        .ifPresent(match -> report.fact("snapshotMatchedRevision", match.revision()));
    verdict
        .findings()
        .forEach(
            found ->
                report.row(
                    "findings",
                    "kind",
                    found.kind().label(),
                    "finding",
                    found.text(),
                    "hint",
                    Hints.of(found.hint(), found.remedies())));
  }

  private static Report report(
      LineageDescription lineage,
      List<Range> ranges,
      List<Mark> marks,
      Optional<DrillProof> proof,
      Optional<SourceHash> hash) {

    Report report = new Report().fact("lineage", lineage.lineage());
    lineage
        .prefix()
        .ifPresent(
            prefix ->
                report
                    .fact("prefix", prefix)
                    .fact("kept", "keys below the prefix; no leases, users or roles"));
    report.fact("firstRevision", ranges.isEmpty() ? 0 : ranges.get(0).firstRevision());
    report.fact(
        "lastRevision", ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).lastRevision());
    lineage
        .writer()
        .ifPresent(
            writer -> {
              report.fact("writer", writer.holder()).fact("writerHeartbeat", writer.heartbeat());
              report.fact("writerStopped", writer.released());
            });
    lineage.successor().ifPresent(successor -> report.fact("continuedBy", successor));
    report.fact("objects", lineage.objects()).fact("size", new Report.Size(lineage.storedBytes()));
    hash.ifPresent(
        told ->
            report
                .fact("sourceHashRevision", told.revision())
                .fact("sourceHashKv", told.hashKv())
                .fact("sourceHashAt", told.at()));
    proof.ifPresent(
        known ->
            report
                .fact("lastProvedRevision", known.revision())
                .fact("lastProvedAt", known.provedAt()));
    addLists(report, lineage, ranges);
    report.list("marks");
    marks.forEach(
        mark -> report.row("marks", "revision", mark.revision(), "markedAt", mark.markedAt()));
    return report;
  }

  static void addRestorable(Report report, Range range) {
    report.row(
        "restorable",
        "firstRevision",
        range.firstRevision(),
        "lastRevision",
        range.lastRevision(),
        "fromTime",
        range.from(),
        "toTime",
        range.to());
  }

  private static void addLists(Report report, LineageDescription lineage, List<Range> ranges) {
    report.list("restorable").list("gaps").list("bases");
    ranges.forEach(range -> addRestorable(report, range));
    lineage
        .gaps()
        .forEach(
            gap ->
                report.row(
                    "gaps",
                    "firstRevision",
                    gap.firstRevision(),
                    "lastRevision",
                    gap.lastRevision(),
                    "after",
                    gap.after(),
                    "before",
                    gap.before()));
    report.list("expired");
    lineage
        .expired()
        .forEach(
            gone ->
                report.row(
                    "expired",
                    "firstRevision",
                    gone.firstRevision(),
                    "lastRevision",
                    gone.lastRevision(),
                    "after",
                    gone.after(),
                    "before",
                    gone.before()));
    lineage
        .bases()
        .forEach(
            base ->
                report.row(
                    "bases",
                    "revision",
                    base.revision(),
                    "compactRevision",
                    base.compactRevision(),
                    "capturedAt",
                    base.capturedAt(),
                    "reason",
                    base.reason(),
                    "size",
                    new Report.Size(base.storedBytes())));
  }
}
