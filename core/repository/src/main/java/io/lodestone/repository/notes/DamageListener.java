package io.lodestone.repository.notes;

import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Receives the damage that readers meet. It warns the person, and records the damage in the
 * repository, so that the {@code BackupVerdict} shows it. Thread-safe.
 */
public final class DamageListener {

  private final Consumer<String> warnings;
  private final Set<String> recorded = ConcurrentHashMap.newKeySet();

  public DamageListener(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /**
   * Warns of damage, and records it for the verdict.
   *
   * @param consequence what the reader does about it
   */
  public void found(EntryLog log, List<Damage> damage, String consequence) {
    String more = damage.size() > 1 ? " (and " + (damage.size() - 1) + " more objects)" : "";
    warnings.accept(damage.get(0).message() + more + "; " + consequence);
    recordNew(log, damage);
  }

  /** Records the damage that this listener has not met before. A failure to write is a warning. */
  public void recordNew(EntryLog log, List<Damage> damage) {
    List<Damage> news = damage.stream().filter(one -> recorded.add(one.object())).toList();
    if (!news.isEmpty()) {
      OptionalWrites.tryWrite("the damage", warnings, () -> new CheckResults(log).addDamage(news));
    }
  }

  /** Records damage, also if it was met before. A failure to write is a warning. */
  public void record(EntryLog log, Damage found) {
    OptionalWrites.tryWrite(
        "the damage", warnings, () -> new CheckResults(log).addDamage(List.of(found)));
  }

  /** Like {@link #record}, unless no entry needs the object, such as a part of a draft. */
  public void recordIfNeeded(EntryLog log, Damage found) {
    OptionalWrites.tryWrite(
        "the damage",
        warnings,
        () -> {
          if (log.seqNeeding(found.object()).isPresent() && found.isCurrent(log)) {
            record(log, found);
          }
        });
  }
}
