package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.Lineage;
import io.lodestone.repository.Repository;
import io.lodestone.repository.WriterSettings;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.remedy.RepositoryRemedy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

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
    this(
        repository,
        lineage,
        () -> repository.synthesizeBase(lineage, holder, settings, spoolDirectory));
  }

  @Override
  public LogEnd plan() throws IOException {
    return LogEnd.of(repository, lineage);
  }

  @Override
  public Boolean act(LogEnd plan, Consent consent) throws IOException, InterruptedException {
    return writer.perform();
  }

  @Override
  public List<Shortfall> prove(LogEnd plan, Boolean made) throws IOException {
    if (repository.describe(lineage).bases().stream()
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
