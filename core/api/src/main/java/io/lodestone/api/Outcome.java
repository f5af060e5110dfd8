package io.lodestone.api;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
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

  /**
   * Returns the result, or fails with the first shortfall. For services, which have no exit code.
   */
  @CanIgnoreReturnValue
  public R requireComplete() {
    if (isComplete()) {
      return result;
    }
    Shortfall first = shortfalls.get(0);
    throw new LodestoneException(first.description(), first.hint())
        .remediedBy(first.remedies().toArray(Remedy[]::new));
  }
}
