package io.lodestone.operator.restore;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.LineageResolver;
import io.lodestone.repository.RecoveryTarget;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.PointNotFoundException;
import io.lodestone.restore.RestoreSource;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the lineage and the revision that a restore means, by the rule of the repository. */
record RestorePoints(
    Optional<String> lineage, Optional<Long> revision, Optional<Instant> time, boolean bumps) {
  /** A point, and what a person should know about its choice. */
  record Found(RestorePoint point, List<String> warnings) {

    Found {
      warnings = List.copyOf(warnings);
    }

    Assessment certainty() {
      return warnings.isEmpty()
          ? Assessment.yes("AsAsked", "the repository has the requested point")
          : Assessment.no("Warning", String.join("; ", warnings));
    }
  }

  /** Fails with a hint if the time is none, or is in the future. */
  static RestorePoints of(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    Times times =
        new Times(
            Clock.fixed(
                Instant.parse(resource.getMetadata().getCreationTimestamp()), ZoneOffset.UTC));
    Optional<Instant> time = spec.toTime().map(times::parse);
    // Compared with the creation, so that the restore does not begin by itself when the time comes.
    time.ifPresent(
        at ->
            RecoveryTarget.requirePast(
                at, Instant.parse(resource.getMetadata().getCreationTimestamp())));
    return new RestorePoints(
        spec.lineage()
            .map(String::strip)
            .or(
                () ->
                    spec.backup()
                        .map(
                            name ->
                                LineageResolver.CLUSTER_PREFIX
                                    + resource.namespace()
                                    + "/"
                                    + name)),
        spec.toRevision(),
        time,
        spec.volumes().filter(EtcdRestoreSpec.IntoVolumes::bumpRevision).isPresent());
  }

  /**
   * @param wholeCluster whether a cluster is made of the point, which is then its successor
   */
  Found find(RepositorySettings settings, boolean wholeCluster) throws IOException {
    List<String> warnings = new ArrayList<>();
    BackupPoint found = locate(source(settings), wholeCluster, warnings::add);
    Optional<Long> bump =
        bumps ? Optional.of(source(settings).reserveBump(found, warnings::add)) : Optional.empty();
    return new Found(
        new RestorePoint(
            found.lineage().toString(), found.revision(), found.leftOutRevisions(), bump),
        warnings);
  }

  static BackupRepository source(RepositorySettings settings) {
    BackupRepository source =
        RestoreSource.repository(settings.address()).withKeyset(settings.cipher());
    return settings.credentials().map(source::withCredentials).orElse(source);
  }

  private BackupPoint locate(BackupRepository any, boolean wholeCluster, Consumer<String> warnings)
      throws IOException {
    BackupRepository source = lineage.map(any::withLineage).orElse(any);
    RecoveryTarget target =
        time.map(RecoveryTarget::of)
            .or(() -> revision.map(RecoveryTarget::of))
            .orElse(RecoveryTarget.NEWEST);
    try {
      return wholeCluster
          ? source.locateForNewCluster(target, warnings)
          : source.locate(target, warnings);
    } catch (LineageChoiceException e) {
      throw new ConditionException("LineageNeeded", e.getMessage(), inSpec(e));
    } catch (PointNotFoundException e) {
      throw new ConditionException("PointNotFound", e.getMessage(), inSpec(e));
    }
  }

  private static String inSpec(LodestoneException failure) {
    return failure.remedies().contains(RepositoryRemedy.NAME_LINEAGE)
        ? failure.hint() + "; to choose one, create the restore again with toTime or lineage"
        : failure.hint();
  }
}
