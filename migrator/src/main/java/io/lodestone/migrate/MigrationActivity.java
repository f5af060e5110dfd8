package io.lodestone.migrate;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the running process reported a moment ago. Immutable.
 *
 * @param waitingFor what it waits for, with the last error
 * @param clients empty before the cutover
 * @param rollback empty unless the destination's writes are recorded
 */
@NullMarked
public record MigrationActivity(
    Instant at,
    String waitingFor,
    Optional<RemainingClients> clients,
    Optional<RollbackForecast> rollback) {
  private static final int LISTED_LOSSES = 5;

  /**
   * What a rollback would meet now.
   *
   * @param waitMillis how long writers would wait, without the rollback command
   * @param obstacle why it cannot be exact
   */
  public record RollbackForecast(long waitMillis, Optional<String> obstacle) {}

  /** What can go wrong unless the operator acts. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    rollback
        .flatMap(RollbackForecast::obstacle)
        .ifPresent(reason -> warnings.add("an exact rollback is impossible: " + reason));
    if (rollback.isPresent()
        && clients
            .flatMap(RemainingClients::traffic)
            .filter(traffic -> traffic.refusedWritesPerSecond() > 0)
            .isPresent()) {
      warnings.add(
          "clients still try to write to the source; stop them before a rollback, or it may need a merge");
    }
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
