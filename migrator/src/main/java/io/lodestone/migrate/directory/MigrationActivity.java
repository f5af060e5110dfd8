package io.lodestone.migrate.directory;

import io.lodestone.migrate.RemainingClients;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the running process reported a moment ago. Immutable.
 *
 * @param waitingFor what it waits for, with the last error
 * @param clients empty before the cutover
 * @param rollback empty unless the destination's writes are recorded
 * @param problems what else the process has found that needs the operator
 */
@NullMarked
public record MigrationActivity(
    Instant at,
    String waitingFor,
    Optional<RemainingClients> clients,
    Optional<RollbackForecast> rollback,
    List<String> problems) {
  private static final int LISTED_LOSSES = 5;

  public MigrationActivity {
    // A process of an earlier build stores none.
    problems = List.copyOf(Objects.requireNonNullElse(problems, List.of()));
  }

  /**
   * What a rollback would meet now.
   *
   * @param waitMillis how long writers would wait, without the rollback command
   * @param obstacle why it cannot be exact
   */
  public record RollbackForecast(long waitMillis, Optional<String> obstacle) {}

  /** What can go wrong unless the operator acts. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(problems);
    rollback
        .flatMap(RollbackForecast::obstacle)
        .ifPresent(reason -> warnings.add("an exact rollback is impossible: " + reason));
    clients
        .filter(
            side -> side.traffic().filter(seen -> seen.refusedWritesPerSecond() > 0).isPresent())
        .ifPresent(
            side ->
                warnings.add(
                    "clients still try to write to the "
                        + side.side()
                        + (rollback.isPresent()
                            ? "; stop them before a rollback, or it may need a merge"
                            : ", which refuses them; move or restart them")));
    clients.stream()
        .flatMap(remaining -> remaining.leases().stream())
        .filter(RemainingClients.RenewedLease::lost)
        .limit(LISTED_LOSSES)
        .forEach(
            lease ->
                warnings.add(
                    "lease "
                        + lease.id()
                        + " "
                        + lease.keys()
                        + " has ended on the cluster in use, but its client still renews it on the other; stop that client now"));
    return warnings;
  }
}
