package io.lodestone.console.monitor;

import io.lodestone.console.text.Formats;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A time in which no member of a cluster answered the console. Immutable.
 *
 * @param from the first poll without an answer
 * @param to the next poll with an answer; empty while the outage lasts
 */
public record Outage(String cluster, Instant from, Optional<Instant> to) {
  Outage endedBy(Instant answered) {
    return new Outage(cluster, from, to.or(() -> Optional.of(answered)));
  }

  /** The outage in one sentence. */
  public String text() {
    return to.map(
            end ->
                "No member responded for "
                    + Formats.seconds(Duration.between(from, end).toMillis() / 1000.0)
                    + ".")
        .orElse("No member is responding.");
  }
}
