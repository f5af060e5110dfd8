package io.lodestone.operator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.backup.status.BackupStatus;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.EtcdBackupSpec;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.ResourceJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StatefulSetStatusTest {
  private static final Instant REPORTED = Instant.parse("2026-11-01T12:00:00Z");

  @Test
  void distrustsReadyStatusOfSilentOperator() {
    assertThat(
            StatefulSetStatus.of(writing(), Optional.empty(), REPORTED.plusSeconds(20)).problems())
        .isEmpty();
    assertThat(
            StatefulSetStatus.of(writing(), Optional.empty(), REPORTED.plusSeconds(300)).problems())
        .singleElement()
        .asString()
        .contains("stopped reporting");
  }

  @Test
  void reportsFindingOnceWithItsHint() {
    BackupResource backup = writing();
    Assessment lost = Assessment.no("DataLost", "the cluster has lost data; restore it");
    backup.setReady(lost);
    backup.setCondition(EtcdBackupStatus.RESTORABLE, lost);
    assertThat(StatefulSetStatus.of(backup, Optional.empty(), REPORTED).problems())
        .containsExactly(
            new BackupStatus.Remark("the cluster has lost data", "restore it", List.of()));
  }

  @Test
  void reportsRemovedRepairAsProblem() {
    BackupResource backup = writing();
    backup.setCondition("RepairIsCurrent", Assessment.no("RepairRemoved", "repair is off; add it"));
    assertThat(StatefulSetStatus.of(backup, Optional.empty(), REPORTED).problems()).hasSize(1);
  }

  @Test
  void reportsWhetherBackupIsEncrypted() {
    BackupResource plain = writing(Map.of("address", "s3://backups"));

    assertThat(StatefulSetStatus.of(plain, Optional.empty(), REPORTED).encrypted()).isFalse();
    assertThat(StatefulSetStatus.of(writing(), Optional.empty(), REPORTED).encrypted()).isTrue();
  }

  private static BackupResource writing() {
    return writing(Map.of("address", "s3://backups", "keysetSecret", "keyset"));
  }

  private static BackupResource writing(Map<String, String> repository) {
    BackupResource backup = new BackupResource();
    backup.setSpec(
        ResourceJson.mapper()
            .convertValue(
                Map.of("cluster", "etcd", "repository", repository), EtcdBackupSpec.class));
    backup.getStatus().observedTime = Optional.of(REPORTED.toString());
    backup.setReady(Assessment.yes("Writing", "storing every change"));
    return backup;
  }
}
