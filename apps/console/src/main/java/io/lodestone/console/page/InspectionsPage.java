package io.lodestone.console.page;

import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Failure;
import io.lodestone.inspect.InspectionFinding;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.inspect.InspectionHistory;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The last inspections of a cluster, the newest first.
 *
 * @param failure why those in the repository are missing
 */
public record InspectionsPage(List<Run> inspections, Optional<Failure> failure) {
  private static final int MOST = 20;

  /** One inspection, with the worst findings first. */
  public record Run(Instant at, long problems, long warnings, List<Finding> findings) {}

  /** One thing that was looked at. */
  public record Finding(
      String inspection, Verdict verdict, String subject, String seen, String hint) {}

  public static InspectionsPage load(ConsoleRequest request) {
    Cluster cluster = request.cluster();
    Map<Long, InspectionRun> runs = new TreeMap<>(Comparator.reverseOrder());
    Consumer<InspectionRun> add = run -> runs.put(run.at().toEpochMilli(), run);
    cluster.lastInspection().ifPresent(add);
    Optional<Lineage> lineage = cluster.backupHealth().flatMap(BackupHealth::lineage);
    Optional<Failure> failure = Optional.empty();
    try {
      if (lineage.isPresent()) {
        new InspectionHistory(cluster.repository()).newest(lineage.get(), MOST).forEach(add);
      }
    } catch (IOException | LodestoneException e) {
      failure = Optional.of(Failure.of(e));
    }
    return new InspectionsPage(runs.values().stream().map(InspectionsPage::run).toList(), failure);
  }

  private static Run run(InspectionRun run) {
    List<Finding> findings =
        run.entries().stream()
            .map(entry -> finding(entry.inspection(), entry.finding()))
            .sorted(Comparator.comparing(Finding::verdict).reversed())
            .toList();
    return new Run(run.at(), run.count(Verdict.PROBLEM), run.count(Verdict.WARNING), findings);
  }

  private static Finding finding(String inspection, InspectionFinding found) {
    return new Finding(
        inspection,
        found.verdict(),
        KeyText.visible(found.subject()),
        KeyText.visible(found.seen()),
        KeyText.visible(found.hint()));
  }
}
