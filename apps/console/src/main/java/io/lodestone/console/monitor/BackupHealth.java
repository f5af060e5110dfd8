package io.lodestone.console.monitor;

import io.lodestone.api.KeyText;
import io.lodestone.console.request.Failure;
import io.lodestone.inspect.InspectionRun;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.describe.RepositoryDescription.Range;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of the last poll of a cluster's repository. Immutable.
 *
 * @param polledAt when that poll ended; empty before the first
 * @param lineage the cluster's present lineage; empty if the repository has none
 * @param recoveryPointSeconds the seconds of writes that would be lost if the cluster vanished, at
 *     most; empty if that is not known, as while the cluster does not answer
 * @param restorable ascending; unless the newest point is damaged, the last range reaches to the
 *     tail
 * @param verdict empty if the repository has no backup of the cluster
 */
public record BackupHealth(
    Optional<Instant> polledAt,
    Optional<Lineage> lineage,
    Optional<LogTail> tail,
    Optional<Double> recoveryPointSeconds,
    List<Range> restorable,
    Optional<DrillProof> proof,
    Optional<BackupVerdict> verdict,
    Optional<InspectionRun> inspection,
    Optional<Failure> failure) {
  static final BackupHealth UNKNOWN = empty(Optional.empty());

  /** An agent sends a heartbeat every five seconds. */
  private static final Duration SILENT_WRITER = Duration.ofSeconds(30);

  public BackupHealth {
    restorable = List.copyOf(restorable);
  }

  static BackupHealth empty(Optional<Instant> polledAt) {
    return new BackupHealth(
        polledAt,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** Keeps what was known of the backup, but not its recovery point. */
  BackupHealth failed(Instant now, Failure cause) {
    return new BackupHealth(
        Optional.of(now),
        lineage,
        tail,
        Optional.empty(),
        restorable,
        proof,
        verdict,
        inspection,
        Optional.of(cause));
  }

  boolean canRestore(long revision) {
    return restorable.stream()
        .anyMatch(range -> range.firstRevision() <= revision && revision <= range.lastRevision());
  }

  /** The id of the agent that writes; empty if it has stopped or is silent. */
  public Optional<String> writer() {
    return polledAt.flatMap(at -> activeWriter(tail.flatMap(LogTail::writer), at));
  }

  /** The same for any writer's status. */
  public static Optional<String> activeWriter(Optional<WriterStatus> status, Instant now) {
    return status
        .filter(writer -> !writer.released() && writer.age(now).compareTo(SILENT_WRITER) < 0)
        .map(writer -> KeyText.visible(writer.holder().agentId()));
  }
}
