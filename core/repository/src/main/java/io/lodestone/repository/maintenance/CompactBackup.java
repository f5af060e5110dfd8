package io.lodestone.repository.maintenance;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.CompactionReport;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges the older entries of a log. Each merge is read back and compared before anything is
 * deleted, so what is left to prove is that none was skipped, and that the log has its end.
 */
public record CompactBackup(Repository repository, Lineage lineage, WriterSettings settings)
    implements Operation<LogEnd, CompactionReport> {
  @Override
  public LogEnd plan() throws IOException {
    return LogEnd.of(repository, lineage);
  }

  @Override
  public CompactionReport act(LogEnd plan, Consent consent)
      throws IOException, InterruptedException {
    return LogCompactor.compact(repository, lineage, CompactionLevels.DEFAULT, settings);
  }

  @Override
  public List<Shortfall> prove(LogEnd plan, CompactionReport done) throws IOException {
    List<Shortfall> shortfalls = new ArrayList<>();
    if (!done.skipped().isEmpty()) {
      shortfalls.add(
          new Shortfall(
              "some entries were not merged: " + done.skipped().get(0),
              "verify the backup, which lists all that is wrong with it",
              RepositoryRemedy.VERIFY));
    }
    if (LogEnd.of(repository, lineage).revision() < plan.revision()) {
      shortfalls.add(
          new Shortfall(
              "lineage " + lineage + " no longer reaches revision " + plan.revision(),
              "verify the backup",
              RepositoryRemedy.VERIFY));
    }
    return shortfalls;
  }
}
