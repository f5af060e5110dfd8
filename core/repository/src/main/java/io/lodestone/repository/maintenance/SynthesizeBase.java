package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.LockRenewal;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.WriterSilence;
import io.lodestone.repository.write.Writers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Builds a new base from the newest one and the log after it. The result says whether one was
 * needed. It proves that the newest base has reached the planned end of the log.
 *
 * @param writer has the lineage's writer build the base, and returns once that is durable
 */
public record SynthesizeBase(
    Repository repository, Lineage lineage, Operation.Action<Boolean> writer)
    implements Operation<LogEnd, Boolean> {
  /**
   * Builds the base with a writer of its own, for a lineage that no agent writes.
   *
   * @param spoolDirectory for rows that do not fit into memory
   */
  public SynthesizeBase(
      Repository repository,
      Lineage lineage,
      WriterIdentity holder,
      WriterSettings settings,
      Path spoolDirectory) {
    this(repository, lineage, () -> build(repository, lineage, holder, settings, spoolDirectory));
  }

  @Override
  public LogEnd plan() throws IOException {
    return LogEnd.of(repository, lineage);
  }

  @Override
  public Boolean act(LogEnd plan, Consent consent) throws IOException, InterruptedException {
    return writer.perform();
  }

  /**
   * Takes over the newest timeline of a lineage's cluster, and appends a base that is computed from
   * its newest base and the log after it; see {@link RepositoryWriter#synthesizeBase}. Fails with
   * {@code RepositoryHeldException} while an agent writes.
   */
  public static boolean build(
      Repository repository,
      Lineage lineage,
      WriterIdentity holder,
      WriterSettings settings,
      Path spoolDirectory)
      throws IOException, InterruptedException {
    RecoveryPointIndex history = RecoveryPointIndex.read(repository.log(lineage));
    RecoverableRange newest = history.newest().orElseThrow(history::empty);
    if (newest.base().state().revision() == newest.end().revision()) {
      return false;
    }
    if (!repository.newest(lineage.clusterId()).equals(Optional.of(lineage))) {
      throw new LodestoneException(
          "lineage " + lineage + " has ended: its cluster continues in a later timeline",
          "build a base in that one instead; this one can still be restored");
    }
    new WriterSilence().await(repository, lineage, holder, settings.clock());
    try (RepositoryWriter writer =
        Writers.open(
            repository, lineage.clusterId(), holder, TakeoverTimeout.WHEN_SILENT, settings)) {
      boolean made = writer.synthesizeBase(spoolDirectory);
      new LockRenewal(repository.log(lineage)).run();
      return made;
    }
  }

  @Override
  public List<Shortfall> prove(LogEnd plan, Boolean made) throws IOException {
    if (RepositoryDescriber.describe(repository, lineage).bases().stream()
        .anyMatch(base -> base.revision() >= plan.revision())) {
      return List.of();
    }
    return List.of(
        new Shortfall(
            "no base of lineage " + lineage + " reaches revision " + plan.revision(),
            "take a base from the cluster",
            RepositoryRemedy.TAKE_BASE));
  }
}
