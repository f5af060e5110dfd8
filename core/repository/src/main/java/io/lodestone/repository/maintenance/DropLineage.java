package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.LineageDescription;
import io.lodestone.repository.retention.LineageDrop;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a lineage that has ended, and returns the number of its objects.
 *
 * @param memory forgets the lineage, whose loss would otherwise look like a rollback
 */
public record DropLineage(Repository repository, Lineage lineage, SeenEntries memory, Clock clock)
    implements Operation<DropLineage.Planned, Long> {
  /** What would be deleted. */
  public record Planned(Target.Backup backup, LineageDescription contents) implements Plan {
    @Override
    public List<Target> targets() {
      return List.of(backup);
    }
  }

  @Override
  public Planned plan() throws IOException {
    LineageDrop.requireDead(repository.log(lineage), clock.instant());
    return new Planned(
        new Target.Backup(repository.location()),
        RepositoryDescriber.describe(repository, lineage));
  }

  @Override
  public Long act(Planned plan, Consent consent) throws IOException {
    long deleted = LineageDrop.drop(repository.log(lineage), clock.instant());
    Optional<SeenEntry> seen = memory.find(repository.location(), Optional.empty(), lineage);
    if (seen.isPresent() && seen.get().lineage().equals(lineage)) {
      memory.forget(seen.get());
    }
    return deleted;
  }

  @Override
  public List<Shortfall> prove(Planned plan, Long deleted) throws IOException {
    if (!repository.lineages().contains(lineage)) {
      return List.of();
    }
    return List.of(
        new Shortfall(
            "lineage " + lineage + " still has objects",
            "stop the agent or the copy that writes it, and drop it again"));
  }
}
