package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Raises a repository's format version. The result says whether that has changed it. */
public record UpgradeFormat(Repository repository) implements Operation<Plan, Boolean> {
  @Override
  public Plan plan() {
    return new Plan.Simple(new Target.Backup(repository.location()));
  }

  @Override
  public Boolean act(Plan plan, Consent consent) throws IOException {
    return repository.root().require(Set.of());
  }

  @Override
  public List<Shortfall> prove(Plan plan, Boolean changed) throws IOException {
    if (repository.root().requiresNotices()) {
      return List.of();
    }
    return List.of(
        new Shortfall(
            "the repository was not upgraded, because it uses ballots",
            "go on using it as it is, or begin a new one on a server with conditional writes"));
  }
}
