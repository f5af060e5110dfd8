package io.lodestone.operator.client;

import io.fabric8.kubernetes.api.model.Condition;
import io.lodestone.backup.status.BackupStatus.Remark;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.repair.RemovedRepair;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator has last reported of one backup.
 *
 * @param problems why the backup cannot be relied on
 */
public record StatefulSetStatus(
    String name,
    EtcdBackupStatus reported,
    boolean encrypted,
    List<Remark> problems,
    List<Remark> warnings) {
  /** The operator reports every ten seconds. The rest allows for clocks that differ. */
  private static final Duration OUTDATED = Duration.ofMinutes(2);

  private static final String VOLUMES = "VolumesCanBeRestored";
  private static final Set<String> NEEDED_TO_RESTORE =
      Set.of(EtcdBackupStatus.RESTORABLE, VOLUMES, "JobsCanStart");

  /** Returns one for each backup of the StatefulSet. */
  public static List<StatefulSetStatus> read(StatefulSetClient client, Instant now) {
    return client.backups().stream()
        .map(
            backup ->
                of(backup, client.find(ClusterResource.class, backup.getSpec().cluster()), now))
        .toList();
  }

  static StatefulSetStatus of(
      BackupResource backup, Optional<ClusterResource> cluster, Instant now) {
    EtcdBackupStatus status = backup.getStatus();
    Set<String> problems = new LinkedHashSet<>();
    Set<String> warnings = new LinkedHashSet<>(status.warnings);
    boolean delayed = Conditions.reason(backup).equals(EtcdBackupStatus.BEHIND);
    if (delayed) {
      warnings.add(Conditions.message(backup));
    }
    if (!Conditions.isReady(backup) && !delayed) {
      problems.add(Conditions.message(backup));
    } else if (!isWithin(status.observedTime, OUTDATED, now)) {
      problems.add(
          "the operator has stopped reporting on this backup; check that it runs, and read its log");
    }
    for (Condition unmet : Conditions.unmet(backup)) {
      boolean serious =
          NEEDED_TO_RESTORE.contains(unmet.getType())
              || unmet.getReason().equals(RemovedRepair.REASON);
      (serious ? problems : warnings).add(unmet.getMessage());
    }

    cluster
        .filter(one -> !Conditions.isReady(one))
        .map(Conditions::message)
        .ifPresent(warnings::add);
    backup
        .condition(VOLUMES)
        .filter(one -> !one.getReason().equals("NoObstacleFound"))
        .map(Condition::getMessage)
        .ifPresent(warnings::add);
    warnings.removeAll(problems);
    return new StatefulSetStatus(
        backup.key(),
        status,
        backup.getSpec().repository().keysetSecret().isPresent(),
        problems.stream().map(Conditions::remark).toList(),
        warnings.stream().map(Conditions::remark).toList());
  }

  private static boolean isWithin(Optional<String> time, Duration age, Instant now) {
    return time.filter(text -> Instant.parse(text).plus(age).isAfter(now)).isPresent();
  }
}
