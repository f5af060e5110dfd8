package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.lodestone.api.RedactedAddresses;
import io.lodestone.console.monitor.BackupHealth;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.text.Formats;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.notes.DrillProofs;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.ExpiryPlan;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a cluster's repository holds.
 *
 * @param repository its address; empty if the cluster has none
 * @param contents what each lineage has, in words; empty if there are many
 * @param backup empty if the repository has no lineage of this cluster, and no other was chosen
 */
public record BackupsPage(
    Optional<String> repository,
    List<Lineage> lineages,
    @JsonIgnore Map<Lineage, String> contents,
    Optional<Backup> backup) {

  private static final int MOST_DESCRIBED = 8;

  /**
   * One lineage.
   *
   * @param restorable these revisions can be restored
   * @param gaps these were compacted before they were captured
   * @param expired these were deleted by retention
   * @param writer the agent that writes now
   */
  public record Backup(
      Lineage lineage,
      BackupVerdict backupVerdict,
      List<Span> restorable,
      List<Span> gaps,
      List<Span> expired,
      List<Base> bases,
      List<Mark> marks,
      Optional<Proof> proof,
      Optional<String> writer,
      long objects,
      long storedBytes,
      Optional<Retention> retention) {
    public Timeline timeline() {
      return new Timeline(restorable, bases);
    }

    public RestoreReadiness readiness() {
      return RestoreReadiness.of(
          backupVerdict,
          restorable.isEmpty() ? Optional.empty() : Optional.of(timeline()),
          writer.isEmpty());
    }
  }

  /** The revisions from the first to the last, and their times. */
  public record Span(long firstRevision, long lastRevision, Instant from, Instant to) {
    static Span of(RepositoryDescription.Range range) {
      return new Span(range.firstRevision(), range.lastRevision(), range.from(), range.to());
    }
  }

  /**
   * One base.
   *
   * @param expiresNext whether the next expiry deletes it
   */
  public record Base(
      long revision, Instant capturedAt, String reason, long storedBytes, boolean expiresNext) {}

  /**
   * The last successful drill.
   *
   * @param sourceHash whether the restored data had the cluster's own hash
   */
  public record Proof(long revision, Instant provedAt, boolean sourceHash, double seconds) {}

  /**
   * What an expiry would do now.
   *
   * @param objects how many it would delete; the next component is their size
   */
  public record Retention(
      String keep, long objects, long bytes, @JsonIgnore boolean keepsAllPoints) {}

  public static BackupsPage load(ConsoleRequest request) throws IOException {
    Cluster cluster = request.cluster();
    if (cluster.config().backup().isEmpty()) {
      return new BackupsPage(Optional.empty(), List.of(), Map.of(), Optional.empty());
    }
    Optional<String> address =
        Optional.of(RedactedAddresses.text(cluster.backupConfig().repository().address()));
    List<Lineage> lineages = cluster.repository().lineages();
    boolean known =
        request.parameters().text("lineage").isPresent()
            || cluster.backupHealth().flatMap(BackupHealth::lineage).isPresent();
    Map<Lineage, String> contents = new HashMap<>();
    for (Lineage lineage :
        lineages.size() > 1 && lineages.size() <= MOST_DESCRIBED ? lineages : List.<Lineage>of()) {
      contents.put(
          lineage, new LineageResolver(cluster.repository(), cluster.clock()).describe(lineage));
    }
    return new BackupsPage(
        address,
        lineages,
        contents,
        known
            ? Optional.of(backup(cluster, cluster.lineage(request.parameters())))
            : Optional.empty());
  }

  private static Backup backup(Cluster cluster, Lineage lineage) throws IOException {
    Repository repository = cluster.repository();
    Instant now = cluster.clock().instant();
    LineageDescription described = RepositoryDescriber.describe(repository, lineage);
    BackupVerdict verdict = cluster.backupVerdict(lineage);
    // Nothing expires while the newest point is damaged or missing.
    Optional<RetentionPolicy> keep =
        cluster
            .backupConfig()
            .keep()
            .filter(
                any ->
                    verdict.restorable().isPresent()
                        && !verdict.has(BackupVerdict.Kind.NEWEST_DAMAGED));
    Optional<ExpiryPlan> expiry =
        keep.isPresent()
            ? Optional.of(new ExpiryPlanner(repository.log(lineage)).plan(keep.get(), now))
            : Optional.empty();
    return new Backup(
        lineage,
        verdict,
        RepositoryDescriber.restorable(repository, verdict).stream().map(Span::of).toList(),
        described.gaps().stream()
            .map(
                gap -> new Span(gap.firstRevision(), gap.lastRevision(), gap.after(), gap.before()))
            .toList(),
        described.expired().stream()
            .map(
                gone ->
                    new Span(
                        gone.firstRevision(), gone.lastRevision(), gone.after(), gone.before()))
            .toList(),
        described.bases().stream().map(base -> base(base, expiry)).toList(),
        new Marks(repository.log(lineage)).list(),
        new DrillProofs(repository.log(lineage))
            .last()
            .map(
                proof ->
                    new Proof(proof.revision(), proof.provedAt(), proof.source(), proof.seconds())),
        BackupHealth.activeWriter(described.writer(), now),
        described.objects(),
        described.storedBytes(),
        expiry.map(
            plan ->
                new Retention(
                    keep.orElseThrow().text(),
                    plan.objects(),
                    plan.bytes(),
                    plan.stale().stream()
                        .allMatch(
                            stale ->
                                described.bases().stream()
                                    .allMatch(base -> stale.lastSeq() < base.seq())))));
  }

  private static Base base(BaseDescription base, Optional<ExpiryPlan> expiry) {
    boolean expiresNext =
        expiry.stream()
            .flatMap(plan -> plan.stale().stream())
            .anyMatch(stale -> stale.firstSeq() <= base.seq() && base.seq() <= stale.lastSeq());
    return new Base(
        base.revision(),
        base.capturedAt(),
        Formats.words(base.reason()),
        base.storedBytes(),
        expiresNext);
  }
}
