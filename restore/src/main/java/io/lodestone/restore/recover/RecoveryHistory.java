package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.lineage.Succession.Cause;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.notes.ClusterStart;
import io.lodestone.repository.notes.OptionalWrites;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.machine.kubeadm.LostNodes;
import io.lodestone.restore.plan.RecoveryPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads and extends the history of a recovery's cluster in its repository. A recovery must also
 * work without that, so every failure is a warning. Confined to one thread.
 */
public final class RecoveryHistory {
  /** Covers an agent that is restarting, since it has found another cluster. */
  private static final Duration RECENT = Duration.ofMinutes(1);

  private interface Query<T> {
    T on(Repository repository) throws IOException;
  }

  private final RepositoryRecoverySource backup;
  private final Consumer<String> warnings;
  private boolean readingFailed;

  RecoveryHistory(RepositoryRecoverySource backup, Consumer<String> warnings) {
    this.backup = backup;
    this.warnings = warnings;
  }

  /** Data that come from a member belong to the history of the cluster that is backed up. */
  private Lineage lineageOf(RecoveryPlan plan) throws IOException {
    Optional<Lineage> named = plan.point().lineage().flatMap(Lineage::parse);
    if (named.isPresent()) {
      return named.get();
    }
    return plan.undoes().isPresent() ? lineageOf(plan.undoes().get()) : backup.resolver().current();
  }

  /** Returns the highest revision that clients are known to have seen; 0 if that is unknown. */
  long highestRevision(Optional<RecoveryPlan> undone) {
    return read(repository ->
            new RepositorySource(
                    repository,
                    undone.isPresent() ? lineageOf(undone.get()) : backup.resolver().current())
                .usedRevisions()
                .highest())
        .orElse(0L);
  }

  /** Whether another cluster has been recorded to start after that of a plan. */
  boolean hasLaterThan(RecoveryPlan plan) {
    long own = plan.cluster().clusterId().value();
    return read(repository ->
            new Successions(repository).hasStartAbove(lineageOf(plan), own, plan.newRevision()))
        .orElse(false);
  }

  /** Whether an agent, on any machine, has recently shown a sign of life in a plan's history. */
  boolean hasWriter(RecoveryPlan plan, Instant now) {
    return read(repository -> {
          for (Lineage lineage : inUse(repository, plan)) {
            if (LogTail.read(repository.log(lineage))
                .flatMap(LogTail::writer)
                .filter(writer -> !writer.released() && writer.age(now).compareTo(RECENT) < 0)
                .isPresent()) {
              return true;
            }
          }
          return false;
        })
        .orElse(false);
  }

  /**
   * Returns where the backups of the clusters end that a plan replaces, each with its cluster's id.
   * Unlike the other methods, this fails if the repository does.
   */
  List<Map.Entry<Long, LogTail>> endsBefore(RecoveryPlan plan) throws IOException {
    Repository repository = backup.repository();
    List<Map.Entry<Long, LogTail>> ends = new ArrayList<>();
    for (Lineage lineage : inUse(repository, plan)) {
      LogTail.read(repository.log(lineage))
          .filter(tail -> tail.revision() < plan.newRevision())
          .ifPresent(tail -> ends.add(Map.entry(lineage.clusterId(), tail)));
    }
    return ends;
  }

  /** The lineages that a plan's cluster replaces, and its own once that has begun. */
  private Set<Lineage> inUse(Repository repository, RecoveryPlan plan) throws IOException {
    Lineage source = lineageOf(plan);
    Set<Lineage> lineages = new LinkedHashSet<>(new Successions(repository).inUse(source));
    repository.newest(source.clusterId()).ifPresent(lineages::add);
    repository.newest(plan.cluster().clusterId().value()).ifPresent(lineages::add);
    return lineages;
  }

  /** Returns the lineage whose cluster a plan has replaced. */
  Optional<Lineage> replacedBy(RecoveryPlan plan) {
    return read(repository ->
            new Successions(repository).replacedBy(plan.cluster().clusterId().value()))
        .flatMap(found -> found);
  }

  /**
   * Compares the Nodes of a plan's cluster with those of the cluster that it has replaced. Empty
   * unless both are backed up. Fails if the repository does.
   */
  Optional<Shortfall> lostNodes(RecoveryPlan plan, Path spoolDirectory) throws IOException {
    Repository repository = backup.repository();
    Optional<Lineage> recovered = repository.newest(plan.cluster().clusterId().value());
    Optional<Lineage> replaced = replacedBy(plan);
    return recovered.isEmpty() || replaced.isEmpty()
        ? Optional.empty()
        : LostNodes.between(
            new BackupContents(repository, replaced.get(), spoolDirectory),
            new BackupContents(repository, recovered.get(), spoolDirectory));
  }

  /** Records the revision at which a plan's cluster starts, so that a later one starts above it. */
  public void recordStart(RecoveryPlan plan, Instant now) {
    OptionalWrites.tryWrite(
        "the revision bump",
        warnings,
        () -> {
          Lineage lineage = lineageOf(plan);
          if (plan.point().lineage().isPresent()) {
            // A store, or a copy, has no succession. Its agent recognizes it by this note.
            new Successions(backup.repository())
                .recordRestore(lineage, plan.point().revision(), Clock.fixed(now, ZoneOffset.UTC));
          }
          new RepositorySource(backup.repository(), lineage)
              .recordStart(
                  new ClusterStart(lineage, plan.point().revision(), plan.newRevision()), warnings);
        });
  }

  /**
   * Records that a plan's cluster takes the place of the one in use.
   *
   * @param replacedRevision the highest revision in the old data
   */
  public void recordSuccession(RecoveryPlan plan, long replacedRevision, Instant now) {
    OptionalWrites.tryWrite(
        "the recovery",
        warnings,
        () ->
            new Successions(backup.repository())
                .record(
                    new Successions.NewCluster(
                        plan.undoes().isPresent() ? Cause.UNDO : Cause.RECOVERY,
                        lineageOf(plan),
                        plan.cluster().clusterId().value(),
                        plan.newRevision(),
                        plan.point().lineage().isPresent()
                            ? OptionalLong.of(plan.point().revision())
                            : OptionalLong.empty(),
                        replacedRevision),
                    now));
  }

  /** Records that a cluster is put back as it was, in the place of a plan's. */
  void recordReturn(RecoveryPlan undone, ClusterId clusterId, Instant now) {
    OptionalWrites.tryWrite(
        "the undo",
        warnings,
        () ->
            new Successions(backup.repository())
                .recordReturn(undone.cluster().clusterId().value(), clusterId.value(), now));
  }

  private <T> Optional<T> read(Query<T> query) {
    try {
      return readingFailed ? Optional.empty() : Optional.of(query.on(backup.repository()));
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      readingFailed = true;
      warnings.accept("continuing without the cluster's history in the backup: " + e.getMessage());
      return Optional.empty();
    }
  }
}
