package io.lodestone.repository.maintenance;

import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;

/**
 * The plan of an operation that rewrites a log and keeps its contents.
 *
 * @param revision the last one that the log has; 0 if it has no base
 */
public record LogEnd(Target.Backup backup, long revision) implements Plan {
  static LogEnd of(Repository repository, Lineage lineage) throws IOException {
    return new LogEnd(
        new Target.Backup(repository.location()),
        LogTail.read(repository.log(lineage)).map(LogTail::revision).orElse(0L));
  }

  @Override
  public List<Target> targets() {
    return List.of(backup);
  }
}
