package io.lodestone.restore.drill;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.DrillProof;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.LogTail;
import io.lodestone.repository.Repository;
import io.lodestone.repository.RepositorySource;
import io.lodestone.repository.RestorePlan;
import io.lodestone.repository.SourceHash;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.format.ThisHost;
import io.lodestone.revisions.PrefetchedStream;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Tests whether a backup in a repository can be restored, by a {@link Drill}. Records the result in
 * the repository, where the verdict on the backup shows it. Takes no detour around damage. Works in
 * a temporary directory, which is deleted afterwards, or by the next drill if this one is killed.
 * Immutable.
 */
public final class RepositoryDrill {

  private final Repository repository;
  private final Path parent;
  private final Optional<EtcdConnection> liveCluster;
  private final LongConsumer progress;

  /**
   * The result of a drill.
   *
   * @param bytes the number of bytes read, as stored
   */
  public record Outcome(DrillReport report, long bytes) {}

  /**
   * @param parent where both copies are made; created if it does not exist
   * @param liveCluster as for {@link Drill}
   * @param progress as for {@link Drill}
   */
  public RepositoryDrill(
      Repository repository,
      Path parent,
      Optional<EtcdConnection> liveCluster,
      LongConsumer progress) {
    this.repository = repository;
    this.parent = parent;
    this.liveCluster = liveCluster;
    this.progress = progress;
  }

  /** Restores the newest point of a lineage. */
  public Outcome run(Lineage lineage) throws IOException, InterruptedException {
    return run(repository.source(lineage));
  }

  /**
   * Restores {@code source}, which belongs to the repository, and compares it with the newest hash
   * of the source cluster up to that point. Fails if it meets damage.
   */
  public Outcome run(RepositorySource source) throws IOException, InterruptedException {
    try {
      return drill(source.withoutDetours());
    } catch (LodestoneException e) {
      Damage damage = Damage.orRethrow(e);
      repository.recordDamage(source.lineage(), damage);
      long newest = repository.tail(source.lineage()).map(LogTail::revision).orElse(0L);
      if (repository.verdict(source.lineage()).damage().stream()
          .anyMatch(known -> known.object().equals(damage.object()))) {
        fail(source, source.until().orElse(newest), damage.message());
      }
      throw e;
    }
  }

  private Outcome drill(RepositorySource source) throws IOException, InterruptedException {
    RestorePlan plan = source.plan();
    Optional<SourceHash> captured = repository.newestSourceHash(plan);
    try (ScratchDirectory work = ScratchDirectory.create(parent, "drill");
        RevisionStream stream =
            PrefetchedStream.of(source.at(plan.revision()).openAtBase(Reason.INITIAL))) {
      DrillReport report = new Drill(work.path(), captured, liveCluster, progress).run(stream);
      if (report.proved()) {
        repository.prove(
            source.lineage(), proof(report, plan.bytes()), report.transfer().completeAt());
      } else {
        fail(source, plan.revision(), "what was restored is not what was backed up");
      }
      return new Outcome(report, plan.bytes());
    }
  }

  private void fail(RepositorySource source, long revision, String reason) {
    repository.recordFailedDrill(source.lineage(), revision, reason, Clock.systemUTC());
  }

  private static DrillProof proof(DrillReport report, long bytes) throws IOException {
    return new DrillProof(
        report.hash().revision(),
        report.hash().compactRevision(),
        Integer.toUnsignedLong(report.hash().hash()),
        Clock.systemUTC().instant(),
        ThisHost.name(),
        report.agreesWithSource(),
        bytes,
        report.transfer().elapsed().toMillis() / 1000.0);
  }
}
