package io.lodestone.repository.point;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.remedy.IntactRevisionRemedy;
import io.lodestone.repository.remedy.RepositoryRemedy;
import org.jspecify.annotations.NullMarked;

/** The hints and remedies that errors about damage share. */
@NullMarked
public final class DamageErrors {
  private DamageErrors() {}

  /** Returns the error for a lineage of which no point can be restored. */
  public static LodestoneException nothingIntact(String message) {
    return new CorruptDataException(
            message,
            "get the object back from a second repository or an older version in the bucket; if there is none, restore another lineage")
        .remediedBy(RepositoryRemedy.LIST_LINEAGES);
  }

  /** Returns the advice to restore one revision of a log. */
  public static Remedy restoreOf(EntryLog log, long revision) {
    return new IntactRevisionRemedy(
        log.store().location(), log.names().lineage().toString(), revision);
  }
}
