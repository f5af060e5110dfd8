package io.lodestone.migrate;

import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MachineHistory;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A summary of a migration's journal. Immutable.
 *
 * @param phases the phases in the order in which they were entered; a phase may come several times
 * @param writersWaitedMillis how long writers waited, from just before writes on the source were
 *     stopped until the destination was open to clients; empty if the last attempt did not get that
 *     far
 * @param rehearsedMillis how long the comparison of both clusters took that was made before writes
 *     were stopped; empty if there was none
 * @param proof how both clusters were proved equal: {@code HASH_KV}, {@code DIGEST}, or {@code
 *     RUNNING_DIGEST} until HashKV has followed; or {@link #FAILED_PROOF}, or {@link
 *     #INCOMPLETE_PROOF}
 * @param lastFailure the failure of the newest run; empty if it has not failed
 * @param rollbackWaitedMillis how long writers waited for the rollback
 * @param rollbackReplayMillis how much of that the replay of the destination's writes took
 * @param lastRefusal why the last request has failed, if the migration has not moved on since
 * @param sameCluster whether the members of one cluster are replaced
 * @param sourceRetired whether the migration has stopped the source, or disconnected its clients
 * @param changesMachines whether the migration has {@link Machines}
 * @param leftToDo the steps on machines that were skipped, and must be done by hand
 */
public record MigrationReport(
    MigrationState state,
    List<PhaseTime> phases,
    OptionalLong writersWaitedMillis,
    OptionalLong rehearsedMillis,
    Optional<String> proof,
    Optional<String> lastFailure,
    OptionalLong rollbackWaitedMillis,
    OptionalLong rollbackReplayMillis,
    Optional<String> lastRefusal,
    boolean sameCluster,
    boolean sourceRetired,
    boolean changesMachines,
    List<String> leftToDo) {

  /** The proof of a migration whose sides were found to differ after the cutover. */
  public static final String FAILED_PROOF = "FAILED";

  /** The proof of a migration whose HashKV could not be compared after the cutover. */
  public static final String INCOMPLETE_PROOF = "INCOMPLETE";

  public MigrationReport {
    phases = List.copyOf(phases);
    leftToDo = List.copyOf(leftToDo);
  }

  /**
   * A phase, when it began and how long it took; the last one lasts until the journal's last entry.
   */
  public record PhaseTime(Phase phase, Instant begun, long millis) {}

  public static MigrationReport of(List<JournalEntry> entries) {
    MachineHistory machines = MachineHistory.of(entries);
    return new MigrationReport(
        MigrationState.of(entries),
        phases(entries),
        waited(entries),
        rehearsed(entries),
        last(entries, Event.DIFFERED).isPresent()
            ? Optional.of(FAILED_PROOF)
            : last(entries, Event.PROVED).map(entry -> entry.facts().get("proof")),
        lastFailure(entries),
        last(entries, Event.RETURNED).stream()
            .mapToLong(entry -> Long.parseLong(entry.fact("millis")))
            .findFirst(),
        entries.stream()
            .filter(entry -> entry.facts().containsKey("replayMillis"))
            .mapToLong(entry -> Long.parseLong(entry.fact("replayMillis")))
            .reduce((earlier, later) -> later),
        last(entries, Event.REFUSED)
            .filter(entry -> entry.equals(entries.get(entries.size() - 1)))
            .map(entry -> entry.fact("message")),
        last(entries, Event.REPLACING_MEMBERS).isPresent(),
        last(entries, Event.RETIRED).isPresent() || machines.hasRetiredOldMembers(),
        machines.plan().isPresent(),
        machines.leftToDo());
  }

  /**
   * Whether the destination takes the clients' writes: the cutover command has run, and no
   * rollback.
   */
  public boolean clientsMayMove() {
    return writersWaitedMillis.isPresent()
        && !state.outcome().equals(Optional.of(MigrationOutcome.ROLLED_BACK));
  }

  private static List<PhaseTime> phases(List<JournalEntry> entries) {
    List<PhaseTime> phases = new ArrayList<>();
    Optional<JournalEntry> open = Optional.empty();
    for (JournalEntry entry : entries) {
      if (entry.event() == Event.ENTERED || entry.event() == Event.FAILED) {
        open.ifPresent(begun -> phases.add(time(begun, entry)));
        open = Optional.of(entry).filter(next -> next.event() == Event.ENTERED);
      }
    }
    open.ifPresent(begun -> phases.add(time(begun, entries.get(entries.size() - 1))));
    return phases;
  }

  private static PhaseTime time(JournalEntry begun, JournalEntry next) {
    return new PhaseTime(
        Phase.valueOf(begun.facts().get("phase")),
        begun.at(),
        Duration.between(begun.at(), next.at()).toMillis());
  }

  private static OptionalLong waited(List<JournalEntry> entries) {
    // A run that resumes behind the fence raises it again, and the writers have waited meanwhile.
    Optional<Instant> fenced = Optional.empty();
    for (JournalEntry entry : entries) {
      switch (entry.event()) {
        case FENCING -> fenced = fenced.or(() -> Optional.of(entry.at()));
        case UNFENCED -> fenced = Optional.empty();
        case OPENED -> {
          return OptionalLong.of(
              Duration.between(fenced.orElse(entry.at()), entry.at()).toMillis());
        }
        default -> {}
      }
    }
    return OptionalLong.empty();
  }

  private static OptionalLong rehearsed(List<JournalEntry> entries) {
    return last(entries, Event.REHEARSED)
        .map(entry -> OptionalLong.of(Long.parseLong(entry.facts().get("millis"))))
        .orElseGet(OptionalLong::empty);
  }

  private static Optional<JournalEntry> last(List<JournalEntry> entries, Event event) {
    return entries.stream().filter(entry -> entry.event() == event).reduce((a, b) -> b);
  }

  private static Optional<String> lastFailure(List<JournalEntry> entries) {
    return entries.isEmpty()
        ? Optional.empty()
        : Optional.of(entries.get(entries.size() - 1))
            .filter(entry -> entry.event() == Event.FAILED)
            .map(entry -> entry.facts().get("message"));
  }
}
