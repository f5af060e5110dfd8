package io.lodestone.testkit;

import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Selects the cases of a test with real processes. By default each path runs once. With {@code
 * -Dlodestone.allCombinations=true}, it also runs with the other releases, sizes and orderings.
 */
@NullMarked
public final class Combinations {
  public static final String PROPERTY = "lodestone.allCombinations";

  private Combinations() {}

  /** Returns the usual cases, and in the long form also the others. */
  public static <T> Stream<T> of(Stream<T> usual, Stream<T> others) {
    return Boolean.getBoolean(PROPERTY) ? Stream.concat(usual, others) : usual;
  }
}
