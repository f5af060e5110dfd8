package io.lodestone.inspect;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Counts the keys or the writes in a backup by name, for example by prefix, and adds up their
 * bytes. Once there are {@link #MOST_NAMES} names, everything with another name is counted
 * together. Confined to one thread.
 */
final class SizeCounter {
  private static final int MOST_NAMES = 50_000;
  private static final String OTHERS = "others";

  private final Map<String, Line> lines = new HashMap<>();

  /** The number and the bytes of the items with one name. Immutable. */
  record Line(String name, long count, long bytes) {}

  void add(String name, long bytes) {
    String counted = lines.containsKey(name) || lines.size() < MOST_NAMES ? name : OTHERS;
    lines.merge(
        counted,
        new Line(counted, 1, bytes),
        (before, one) -> new Line(counted, before.count + 1, before.bytes + one.bytes));
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  /** The {@code most} names with the greatest values of {@code by}, the greatest first. */
  List<Line> top(int most, ToLongFunction<Line> by) {
    return lines.values().stream()
        .sorted(Comparator.comparingLong(by).reversed().thenComparing(Line::name))
        .limit(most)
        .toList();
  }

  /** The part of a key up to and including its last slash; empty if there is none. */
  static String prefix(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }
}
