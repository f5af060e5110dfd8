package io.lodestone.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * How an {@link Operation} turned out that has run to its end.
 *
 * @param result what it did
 * @param shortfalls what is undone, skipped or unproved
 */
@NullMarked
public record Outcome<R>(R result, List<Shortfall> shortfalls) {
  public Outcome {
    shortfalls = List.copyOf(shortfalls);
  }

  /** Whether the state that was asked for holds. */
  public boolean isComplete() {
    return shortfalls.isEmpty();
  }
}
