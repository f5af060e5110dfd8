package io.lodestone.operator.backup;

import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.config.ClusterValues;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupJudge;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the operator reads of a backup to judge it. Immutable.
 *
 * @param audited stands in for the verdict of an agent that has none, as when it cannot start
 */
@NullMarked
record StoredVerdict(BackupJudge judge, BackupVerdict audited) {
  /** Reads a lineage with the backup's own keys, and looks for what its agent has stored last. */
  static StoredVerdict read(
      ClusterSettings settings, Lineage lineage, Optional<ClusterMetrics.Stored> last)
      throws IOException {
    Clock clock = Clock.systemUTC();
    try (ObjectStore store = settings.repository().open()) {
      Repository repository = Repository.open(store, settings.repository().cipher()).forReport();
      Optional<SeenEntry> seen =
          last.map(
              stored ->
                  new SeenEntry(
                      store.location(),
                      settings.name(),
                      stored.lineage(),
                      stored.revision(),
                      stored.at(),
                      repository.cipher().requiresAuthentication()));
      return new StoredVerdict(
          BackupJudge.read(repository, lineage, seen, ClusterValues.limits(settings), clock),
          new BackupAudit(repository, lineage, clock).run());
    }
  }

  /** Returns the verdict, from what the agent knows where that is newer. */
  BackupVerdict judged(Optional<BackupVerdict> ofAgent, Optional<Instant> durableAt, Instant now) {
    BackupVerdict verdict =
        ofAgent.filter(last -> last.lineage().equals(audited.lineage())).orElse(audited);
    return judge.judge(
        verdict, durableAt.or(() -> verdict.restorable().map(BackupVerdict.Point::at)), now);
  }
}
