package io.lodestone.repository.retention;

import java.util.List;

/**
 * The result of an expiry. Immutable.
 *
 * @param plan what was carried out
 * @param refused the objects that the store would not delete, for example because of an object
 *     lock; they are no longer visible in the backup log, and the next expiry tries again. Also the
 *     first entry of each stale run that was kept because the backup after it is damaged
 */
public record ExpiryReport(ExpiryPlan plan, long objects, long bytes, List<Refusal> refused) {
  public ExpiryReport {
    refused = List.copyOf(refused);
  }

  /** An object that could not be deleted, and what the store said. */
  public record Refusal(String object, String message) {}
}
