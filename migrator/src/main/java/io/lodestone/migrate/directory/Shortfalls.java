package io.lodestone.migrate.directory;

import io.lodestone.api.Shortfall;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineHistory;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reads from a journal what a migration has left undone or unproved. Stateless. */
@NullMarked
public final class Shortfalls {
  /** The fact that has a line for each piece of work that was given up. */
  public static final String UNDONE = "undone";

  private static final String BY_HAND = "do that by hand; the migration will not";

  private Shortfalls() {}

  /** Returns all but a failed switch of the clients, which can be repeated. */
  public static List<Shortfall> of(List<JournalEntry> entries) {
    MigrationReport report = MigrationReport.of(entries);
    List<Shortfall> all = new ArrayList<>();
    MachineHistory.of(entries)
        .skipped()
        .forEach(step -> all.add(new Shortfall("a step was skipped: " + step, BY_HAND)));
    entries.stream()
        .flatMap(entry -> entry.facts().getOrDefault(UNDONE, "").lines())
        .distinct()
        .forEach(work -> all.add(new Shortfall(work, BY_HAND)));
    report
        .proof()
        .filter(
            proof ->
                proof.equals(MigrationReport.FAILED_PROOF)
                    || proof.equals(MigrationReport.INCOMPLETE_PROOF))
        .filter(proof -> !report.state().isRolledBack())
        .map(
            proof ->
                new Shortfall(
                    "both sides are not proved equal: the comparison of their hashes is " + proof,
                    "compare both clusters at the cutover's revision",
                    MigrationRemedy.VERIFY))
        .ifPresent(all::add);
    return all;
  }

  /** Empty unless the cutover still waits for a switch of the clients that has failed. */
  public static Optional<Shortfall> failedCutoverCommand(List<JournalEntry> entries) {
    Position position = Position.of(List.of());
    Optional<JournalEntry> failure = Optional.empty();
    for (JournalEntry entry : entries) {
      position = position.after(entry);
      if (position.stage() != Stage.SWITCHING) {
        failure = Optional.empty();
      } else if (entry.event() == Event.REFUSED
          && entry.fact("request").equals(MigrationRequest.CUTOVER.name())) {
        failure = Optional.of(entry);
      }
    }
    return failure.map(
        entry ->
            new Shortfall(
                "the clients were not sent to the destination: " + entry.fact("message"),
                "fix the cause, then request the cutover again, or roll back",
                MigrationRemedy.CUTOVER,
                MigrationRemedy.ROLLBACK));
  }

  /** Why the rollback command has failed in the process that rolled back. */
  public static Optional<String> failedRollbackCommand(List<JournalEntry> entries) {
    return entries.stream()
        .filter(entry -> entry.event() == Event.RETURNED && entry.facts().containsKey("message"))
        .map(entry -> entry.fact("message"))
        .findFirst();
  }
}
