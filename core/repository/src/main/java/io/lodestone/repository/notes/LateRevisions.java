package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * Revisions that reached a replaced lineage only after the restore that began this one, as from an
 * outage journal. The restored cluster lacks them.
 *
 * @param lineage the replaced one
 * @param restored the last revision of it that the restored cluster has
 * @param last the last revision that it has now; {@code restored} if none came late
 * @param accepted whether a person has dealt with them
 */
@NullMarked
public record LateRevisions(String lineage, long restored, long last, boolean accepted) {
  public static final LateRevisions NONE = new LateRevisions("", 0, 0, false);

  /** Only a lineage that follows another can have any, so others cost no further request. */
  public static boolean arePossible(EntryLog log) throws IOException {
    return new Origins(log).recorded(log.lineage()).flatMap(LineageOrigin::predecessor).isPresent();
  }

  public static LateRevisions read(EntryLog log) throws IOException {
    return Notes.read(log.store(), log.names().check("late"), LateRevisions.class).orElse(NONE);
  }

  /** Stores this, unless it is stored. An acceptance of the same revisions stays. */
  public void record(EntryLog log) throws IOException {
    LateRevisions stored = read(log);
    if (!equals(stored) && !accept().equals(stored)) {
      Notes.write(log.store(), log.names().check("late"), this);
    }
  }

  public LateRevisions accept() {
    return equals(NONE) ? this : new LateRevisions(lineage, restored, last, true);
  }
}
