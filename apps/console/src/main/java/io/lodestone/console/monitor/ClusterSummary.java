package io.lodestone.console.monitor;

import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.inspect.InspectionFinding.Verdict;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.verdict.BackupVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One cluster's line in the fleet. Immutable.
 *
 * @param verdict that of the worst concern; empty until the first poll has ended
 * @param sizeBytes the database of the member that is nearest to its quota
 * @param fenced whether its migration has stopped its writes, as a rule by the alarm CORRUPT
 * @param recoveryPointSeconds the seconds of writes that would be lost now, at most
 * @param provedAt when a restore was last proved
 * @param backupVerdict empty if it has no backup
 * @param migration the phase or the outcome of its migration
 */
public record ClusterSummary(
    String name,
    Optional<Verdict> verdict,
    List<Concern> concerns,
    int members,
    int answering,
    Optional<String> leader,
    long revision,
    long sizeBytes,
    long quotaBytes,
    Optional<Double> writesPerSecond,
    List<String> alarms,
    boolean fenced,
    Optional<Double> recoveryPointSeconds,
    Optional<Instant> provedAt,
    Optional<BackupVerdict> backupVerdict,
    Optional<String> migration) {

  static ClusterSummary of(Cluster cluster) {
    ClusterStatus health = cluster.health();
    Optional<BackupHealth> backup = cluster.backupHealth();
    List<Concern> concerns = Concern.of(cluster, health, backup);
    Verdict worst = concerns.isEmpty() ? Verdict.FINE : concerns.get(0).verdict();
    // A cluster is not fine before its backup was looked at.
    boolean unknown =
        health.members().isEmpty()
            || (concerns.isEmpty() && backup.flatMap(BackupHealth::polledAt).isEmpty());
    return new ClusterSummary(
        cluster.name(),
        unknown ? Optional.empty() : Optional.of(worst),
        concerns,
        health.members().size(),
        health.answering().size(),
        health.leader().map(MemberHealth::name),
        health.revision(),
        health.fullest().map(MemberHealth::sizeBytes).orElse(0L),
        health.fullest().map(MemberHealth::quotaBytes).orElse(0L),
        health.writesPerSecond(),
        health.alarms(),
        health.isFenced(),
        backup.flatMap(BackupHealth::recoveryPointSeconds),
        backup.flatMap(BackupHealth::proof).map(DrillProof::provedAt),
        backup.flatMap(BackupHealth::verdict),
        health.migration().map(MigrationOverview::label));
  }

  /** Whether one of the {@link #alarms} is the fence of a migration, and no sign of damage. */
  public boolean isFence(String alarm) {
    return fenced && alarm.equals(AlarmType.CORRUPT.name());
  }

  /** The time of the newest state that a drill has restored, or else that of the drill. */
  public Optional<Instant> provedUpTo() {
    return backupVerdict
        .flatMap(BackupVerdict::proved)
        .flatMap(BackupVerdict.Proof::stateAt)
        .or(() -> provedAt);
  }

  /** Sorts the cluster with the most urgent concern first. */
  int urgency() {
    return concerns.isEmpty()
        ? Integer.MAX_VALUE
        : List.of(Concern.Kind.values()).indexOf(concerns.get(0).kind());
  }
}
