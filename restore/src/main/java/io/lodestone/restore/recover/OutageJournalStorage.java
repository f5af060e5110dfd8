package io.lodestone.restore.recover;

import io.lodestone.api.Consent;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Adds the outage journals on a recovery's machines to the backup, so that the recovery can choose
 * a point in them. Fails if the cluster is healthy. Confined to the recovery's thread.
 */
@NullMarked
public final class OutageJournalStorage
    implements Operation<OutageJournalStorage.Pending, List<String>> {
  private final Recovery recovery;
  private final RecoverySource source;

  /** Describes the journals that are ahead of the backup. */
  public record Pending(List<String> journals, List<Target> targets) implements Plan {}

  OutageJournalStorage(Recovery recovery, RecoverySource source) {
    this.recovery = recovery;
    this.source = source;
  }

  @Override
  public Pending plan() throws IOException, InterruptedException {
    List<String> journals = recovery.outageJournals();
    if (journals.isEmpty()) {
      return new Pending(journals, List.of());
    }
    recovery.requireNeeded();
    String location = ((RepositoryRecoverySource) source).repository().location();
    return new Pending(journals, List.of(new Target.Backup(location)));
  }

  @Override
  public List<String> act(Pending plan, Consent consent) throws IOException, InterruptedException {
    recovery.storeOutageJournals();
    return plan.journals();
  }

  /** Returns none: a journal that was not stored is a harm in the plan of the recovery. */
  @Override
  public List<Shortfall> prove(Pending plan, List<String> stored) {
    return List.of();
  }
}
