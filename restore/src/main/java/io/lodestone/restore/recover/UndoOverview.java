package io.lodestone.restore.recover;

import io.lodestone.api.Harm;
import io.lodestone.api.Plan;
import io.lodestone.api.Target;
import io.lodestone.restore.plan.RecoveryPlan;
import java.util.List;
import java.util.Optional;

/**
 * What an undo will do, for a person to confirm. Immutable.
 *
 * @param undone the recovery that is taken back
 * @param replacement present if the old data are restored at a higher revision; empty if they are
 *     moved back as they are
 * @param whyRevisionFalls present if they are moved back although clients may have seen the higher
 *     revisions of the recovered cluster. Such clients get no events until they are restarted
 * @param targets the machines; none if the undo has just finished
 */
public record UndoOverview(
    RecoveryPlan undone,
    Optional<RecoveryOverview> replacement,
    Optional<String> whyRevisionFalls,
    List<Target> targets)
    implements Plan {
  public UndoOverview {
    targets = List.copyOf(targets);
  }

  @Override
  public List<Harm> harms() {
    return replacement.map(RecoveryOverview::harms).orElse(List.of());
  }
}
