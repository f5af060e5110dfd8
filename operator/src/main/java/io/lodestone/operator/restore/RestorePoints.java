package io.lodestone.operator.restore;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.RepositorySettings;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdRestoreSpec;
import io.lodestone.operator.crd.EtcdRestoreSpec.ReplacePolicy;
import io.lodestone.operator.crd.EtcdRestoreStatus.RestorePoint;
import io.lodestone.operator.crd.ResourceStatus;
import io.lodestone.operator.crd.RestoreResource;
import io.lodestone.repository.LineageChoiceException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.AmbiguousDeletionException;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.PointNotFoundException;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.recover.BackupWatch;
import io.lodestone.settings.Times;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the lineage and the revision that a restore means, by the rule of the repository. */
record RestorePoints(Optional<String> lineage, RecoveryTarget target, EtcdRestoreSpec spec) {
  /**
   * A point, and what a person should know about its choice.
   *
   * @param original whether the backup's own cluster is gone, if that was watched
   */
  record Found(
      RestorePoint point,
      List<String> warnings,
      Optional<HolderReport> holders,
      Optional<Assessment> original) {
    Found {
      warnings = List.copyOf(warnings);
    }

    Assessment certainty() {
      return warnings.isEmpty()
          ? Assessment.yes("AsAsked", "the repository has the requested point")
          : Assessment.no("Warning", String.join("; ", warnings));
    }
  }

  /** Fails with a hint if the time is none, or is in the future. A planned point stays the same. */
  static RestorePoints of(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    Optional<RestorePoint> planned = resource.getStatus().point;
    if (planned.isPresent()) {
      return new RestorePoints(
          planned.map(RestorePoint::lineage), RecoveryTarget.of(planned.get().revision()), spec);
    }
    Optional<String> ofBackup =
        spec.backup()
            .map(name -> LineageResolver.CLUSTER_PREFIX + resource.namespace() + "/" + name);
    return new RestorePoints(
        spec.lineage().map(String::strip).or(() -> ofBackup), asked(resource), spec);
  }

  /** The point as the resource names it. */
  static RecoveryTarget asked(RestoreResource resource) {
    EtcdRestoreSpec spec = resource.getSpec();
    Instant created = Instant.parse(resource.getMetadata().getCreationTimestamp());
    Times times = new Times(Clock.fixed(created, ZoneOffset.UTC));
    RecoveryTarget target =
        spec.toTime()
            .map(text -> RecoveryTarget.parse(text, times::parse))
            .or(() -> spec.toRevision().map(RecoveryTarget::of))
            .orElse(RecoveryTarget.NEWEST);
    // Compared with the creation, so that the restore does not begin by itself when the time comes.
    target.time().ifPresent(at -> RecoveryTarget.requirePast(at, created));
    return target;
  }

  /**
   * Also records in the repository that a cluster is made of the point, unless this is only a plan.
   */
  Found find(RepositorySettings settings) throws IOException, InterruptedException {
    List<String> warnings = new ArrayList<>();
    BackupRepository source = source(settings);
    boolean records = spec.keys().isEmpty() && !spec.planOnly();
    BackupPoint found = locate(source, records, warnings::add);
    if (spec.keys().isEmpty()) {
      source.laterLineages(found, warnings::add).ifPresent(warnings::add);
    }
    String time = ResourceStatus.time(source.timeOf(found, warnings::add));
    Optional<Long> bump =
        records && spec.volumes().filter(EtcdRestoreSpec.IntoVolumes::bumpRevision).isPresent()
            ? Optional.of(source.reserveBump(found, warnings::add))
            : Optional.empty();
    boolean endsAll = spec.keys().isEmpty() && (replacesRunning() || source.isReplaced(found));
    return new Found(
        new RestorePoint(
            found.lineage().toString(),
            found.revision(),
            found.leftOutRevisions(),
            bump,
            Optional.of(time),
            endsAll ? Optional.of(true) : Optional.empty()),
        warnings,
        holders(source, found),
        Optional.empty());
  }

  /** Such a cluster goes on after the plan, so any of its locks may change its holder. */
  private boolean replacesRunning() {
    return spec.volumes()
        .flatMap(EtcdRestoreSpec.IntoVolumes::replace)
        .equals(Optional.of(ReplacePolicy.ALWAYS));
  }

  /** The same, and watches whether an agent still confirms the backup's cluster. */
  Found findAndWatch(RepositorySettings settings) throws IOException, InterruptedException {
    Found found = find(settings);
    Lineage source = Lineage.parse(found.point().lineage()).orElseThrow();
    boolean lives;
    try (ObjectStore store = settings.open()) {
      Repository repository = Repository.open(store, settings.cipher());
      BackupWatch watch = new BackupWatch(Scheduler.system(), () -> newestEnd(repository, source));
      lives = watch.isConfirmed(() -> {});
    }
    Assessment original =
        lives
            ? Assessment.no(
                "OriginalIsBackedUp",
                "the original cluster is still being backed up, so this one is a copy, and must not be backed up to the same repository")
            : Assessment.yes("NoAgentFound", "no agent confirms the original cluster");
    return new Found(found.point(), found.warnings(), found.holders(), Optional.of(original));
  }

  private static Optional<LogTail> newestEnd(Repository repository, Lineage source)
      throws IOException {
    List<LogTail> ends = new ArrayList<>();
    for (Lineage inUse : new Successions(repository).inUse(source)) {
      LogTail.read(repository.log(inUse)).ifPresent(ends::add);
    }
    return ends.stream().max(Comparator.comparing(LogTail::at));
  }

  /** A plan has no Job that could compare the holders. */
  private Optional<HolderReport> holders(BackupRepository source, BackupPoint point)
      throws IOException, InterruptedException {
    if (!spec.planOnly()
        || point.leftOutRevisions() == 0
        || spec.volumes().orElseThrow().dropLeasedKeys()) {
      return Optional.empty();
    }
    return Restore.from(source.withLineage(point.lineage().toString()).withoutRecording())
        .at(point.revision())
        .holderChanges()
        .map(HolderReport::of);
  }

  static BackupRepository source(RepositorySettings settings) {
    BackupRepository source =
        RestoreSource.repository(settings.address()).withKeyset(settings.cipher());
    return settings.credentials().map(source::withCredentials).orElse(source);
  }

  private BackupPoint locate(BackupRepository any, boolean wholeCluster, Consumer<String> warnings)
      throws IOException {
    BackupRepository source = lineage.map(any::withLineage).orElse(any);
    try {
      if (spec.keys().isPresent()) {
        EtcdRestoreSpec.IntoKeys keys = spec.keys().get();
        return source.locateKeys(
            RestoreAttempt.selection(keys), RestoreAttempt.rules(keys), target, warnings);
      }
      return wholeCluster
          ? source.locateForNewCluster(target, warnings)
          : source.locate(target, warnings);
    } catch (LineageChoiceException e) {
      throw new ConditionException("LineageNeeded", e.getMessage(), inSpec(e));
    } catch (AmbiguousDeletionException e) {
      throw new ConditionException("SeveralDeletions", e.getMessage(), e.hint());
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
