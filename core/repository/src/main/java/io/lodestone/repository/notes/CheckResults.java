package io.lodestone.repository.notes;

import com.google.common.base.Ascii;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores the last result of each kind of check of one lineage. A failed result stays until a later
 * check of its kind passes. The {@code BackupVerdict} is computed from them.
 */
public final class CheckResults {

  /** More damaged objects than these change no verdict: the newest of them are kept. */
  private static final int MOST_DAMAGE = 40;

  private static final int LONGEST_MESSAGE = 600;

  /**
   * The agent's last look at whether the objects exist.
   *
   * @param source the agent's host and the endpoints that it reads
   * @param sourceFenced whether the source refused writes because of a CORRUPT alarm
   * @param conflict why a restore would have had to ask for a lineage
   */
  public record Audit(
      Instant at,
      String source,
      boolean sourceFenced,
      List<Damage> damage,
      Optional<String> conflict) {
    public Audit(Instant at, String source, boolean sourceFenced, List<Damage> damage) {
      this(at, source, sourceFenced, damage, Optional.empty());
    }

    public Audit {
      Objects.requireNonNull(at);
      Objects.requireNonNull(source);
      damage = shortened(damage);
    }

    public Audit withConflict(Optional<String> found) {
      return new Audit(at, source, sourceFenced, damage, found);
    }
  }

  /** What the last verification has found, and readers after it. */
  record Verification(List<Damage> damage) {
    Verification {
      damage = shortened(damage);
    }
  }

  record Accepted(List<String> objects) {
    Accepted {
      objects = List.copyOf(objects);
    }
  }

  /**
   * The last drill.
   *
   * @param stateAt when {@code revision} was the newest; empty if the drill has failed
   * @param failure why it has failed
   */
  public record Drill(
      Instant at, long revision, Optional<Instant> stateAt, Optional<String> failure) {
    public Drill {
      Objects.requireNonNull(at);
    }
  }

  private final EntryLog log;

  public CheckResults(EntryLog log) {
    this.log = log;
  }

  private static List<Damage> shortened(List<Damage> damage) {
    List<Damage> distinct =
        List.copyOf(
            damage.stream()
                .collect(
                    Collectors.toMap(
                        Damage::object, one -> one, (first, later) -> first, LinkedHashMap::new))
                .values());
    return distinct.stream()
        .skip(Math.max(0, distinct.size() - MOST_DAMAGE))
        .map(one -> new Damage(one.object(), Ascii.truncate(one.message(), LONGEST_MESSAGE, "...")))
        .toList();
  }

  public Optional<Audit> audit() throws IOException {
    return Notes.read(log.store(), log.names().check("audit"), Audit.class);
  }

  public void set(Audit audit) throws IOException {
    Notes.write(log.store(), log.names().check("audit"), audit);
  }

  /** The damaged objects whose loss a person has accepted. */
  public List<String> acceptedDamage() throws IOException {
    return Notes.read(log.store(), log.names().check("accepted"), Accepted.class)
        .map(Accepted::objects)
        .orElse(List.of());
  }

  /** Records that a person accepts the loss of these objects, in place of the earlier record. */
  public void acceptDamage(List<Damage> damage) throws IOException {
    Notes.write(
        log.store(),
        log.names().check("accepted"),
        new Accepted(damage.stream().map(Damage::object).distinct().toList()));
  }

  /** The damage that no verification has refuted yet. */
  public List<Damage> damage() throws IOException {
    return Notes.read(log.store(), log.names().check("verify"), Verification.class)
        .map(Verification::damage)
        .orElse(List.of());
  }

  /** Records the result of reading every object, in place of all damage that was known. */
  public void verified(List<Damage> damage) throws IOException {
    if (!damage.isEmpty() || !damage().isEmpty()) {
      Notes.write(log.store(), log.names().check("verify"), new Verification(damage));
    }
    Optional<Audit> audit = audit().filter(last -> damage.isEmpty() && !last.damage().isEmpty());
    if (audit.isPresent()) {
      Audit last = audit.get();
      set(new Audit(last.at(), last.source(), last.sourceFenced(), List.of(), last.conflict()));
    }
  }

  /** Records that no damage is known. */
  public void clear() throws IOException {
    Notes.write(log.store(), log.names().check("verify"), new Verification(List.of()));
  }

  /** Adds the damage that a reader has met. */
  public void addDamage(List<Damage> found) throws IOException {
    List<Damage> known = damage();
    List<Damage> all = new ArrayList<>(known);
    for (Damage one : found) {
      if (one.object().startsWith(log.names().root()) && one.isCurrent(log)) {
        all.add(one);
      }
    }
    if (!shortened(all).equals(known)) {
      Notes.write(log.store(), log.names().check("verify"), new Verification(all));
    }
  }

  public Optional<Drill> drill() throws IOException {
    return Notes.read(log.store(), log.names().check("drill"), Drill.class);
  }

  public Optional<RehearsalRecord> rehearsal() throws IOException {
    return Notes.read(log.store(), log.names().check("rehearsal"), RehearsalRecord.class);
  }

  /** Records a rehearsal. The verdict shows a failed one until a later one passes. */
  public void setRehearsal(RehearsalRecord rehearsal, Consumer<String> warnings) {
    OptionalWrites.tryWrite(
        "the rehearsal",
        warnings,
        () -> Notes.write(log.store(), log.names().check("rehearsal"), rehearsal));
  }

  public Optional<TaskRecord> tasks() throws IOException {
    return Notes.read(log.store(), log.names().check("tasks"), TaskRecord.class);
  }

  public void setTasks(TaskRecord tasks) throws IOException {
    Notes.write(log.store(), log.names().check("tasks"), tasks);
  }

  /** Records a drill. One that passes at an older revision does not refute a failure. */
  public void set(Drill drill) throws IOException {
    boolean outranked =
        drill.failure().isEmpty()
            && drill()
                .filter(last -> last.failure().isPresent() && last.revision() > drill.revision())
                .isPresent();
    if (!outranked) {
      Notes.write(log.store(), log.names().check("drill"), drill);
    }
  }
}
