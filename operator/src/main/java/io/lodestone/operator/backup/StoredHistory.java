package io.lodestone.operator.backup;

import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.EtcdBackupStatus.Point;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.notes.DrillProof;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** What a repository holds of one lineage, read from its headers. Immutable. */
record StoredHistory(
    LineageDescription description,
    Optional<DrillProof> proof,
    List<BackupStatus.Remark> incidents) {
  static StoredHistory read(RepositorySettings settings, Lineage lineage) throws IOException {
    try (ObjectStore store = settings.open()) {
      Repository repository = Repository.open(store, settings.cipher());
      return new StoredHistory(
          RepositoryDescriber.describe(repository, lineage),
          new DrillProofs(repository.log(lineage)).last(),
          BackupStatus.recentIncidents(repository, lineage, Instant.now()));
    }
  }

  void showIn(EtcdBackupStatus status) {
    // Rounded up, so that the time that is shown can be restored.
    status.restorableFrom =
        description.ranges().stream()
            .findFirst()
            .map(range -> Point.of(range.firstRevision(), range.from().plusSeconds(1)));
    status.storedBytes = Optional.of(description.storedBytes());
    status.gaps = Optional.of(description.gaps().size());
    status.lastBase =
        description.bases().stream()
            .reduce((older, newer) -> newer)
            .map(base -> Point.of(base.revision(), base.capturedAt()));
    status.lastProof = proof.map(known -> Point.of(known.revision(), known.provedAt()));
  }
}
