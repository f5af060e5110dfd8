package io.lodestone.repository.detour;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.DamageListener;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What all readers of one lineage share: its log, and the way around damage. Thread-safe.
 *
 * @param logs opens the log anew; it may read from second repositories
 * @param listener empty if damage must fail the reader at once
 */
public record LineageReader(Supplier<EntryLog> logs, Optional<DamageListener> listener) {

  /** A reader that takes no detour and uses no second repository. */
  public static LineageReader strict(EntryLog log) {
    return new LineageReader(log::reopened, Optional.empty());
  }

  /** Returns a reader that avoids damage, also by way of second repositories. */
  public static LineageReader of(Repository repository, Lineage lineage) {
    return new LineageReader(
        () -> repository.mirroredLog(lineage), Optional.of(repository.damage()));
  }

  public EntryLog log() {
    return logs.get();
  }

  /** The newest revision. Fails if damage hides the end of the log. */
  public long newestRevision(RecoveryPointIndex index) throws IOException {
    Optional<Damage> damage = index.damageAtEnd();
    if (damage.isEmpty()) {
      return index.newestRevision();
    }
    throw listener.isPresent()
        ? new DetourFinder(log(), listener.get()).newestIsLost()
        : new CorruptDataException(
                damage.get().message(), "choose an earlier point among those that can be restored")
            .remediedBy(RepositoryRemedy.DESCRIBE);
  }

  /**
   * An index that has {@code revision}: {@code index} itself, or a detour if damaged headers hide
   * the revision there.
   */
  public RecoveryPointIndex covering(RecoveryPointIndex index, long revision) throws IOException {
    boolean hidden =
        index.findCovering(revision).isEmpty()
            && !index.damage().isEmpty()
            && (index.damageAtEnd().isPresent() || revision <= index.newestRevision());
    return hidden && listener.isPresent() ? detour(revision) : index;
  }

  /** An index whose only range leads to {@code revision} by intact objects. */
  public RecoveryPointIndex detour(long revision) throws IOException {
    return new DetourFinder(log(), listener.orElseThrow()).find(revision);
  }

  /** Whether a reader that has met this failure should ask for a {@link #detour}. */
  public boolean canAvoid(LodestoneException failure) {
    return listener.isPresent() && Damage.of(failure).isPresent();
  }
}
