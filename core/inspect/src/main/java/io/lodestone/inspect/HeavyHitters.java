package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.inspect.WriteSample.Count;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the most frequent names of a stream in bounded memory, by the Misra-Gries algorithm. When
 * the table is full, the median weight is subtracted from all weights, and the names without weight
 * are evicted. A name's count is the number of its occurrences since it last entered the table. It
 * is never too high, and too low by at most 2 / {@link #CAPACITY} of the stream. Confined to one
 * thread.
 */
final class HeavyHitters {
  private static final int CAPACITY = 4_096;

  private final Map<ByteString, Counter> counters = new HashMap<>();

  private static final class Counter {
    private long count;
    private long weight;
  }

  void add(ByteString name) {
    if (counters.size() == CAPACITY && !counters.containsKey(name)) {
      evictRareNames();
    }
    Counter counter = counters.computeIfAbsent(name, any -> new Counter());
    counter.count++;
    counter.weight++;
  }

  private void evictRareNames() {
    long[] weights = counters.values().stream().mapToLong(one -> one.weight).sorted().toArray();
    long median = weights[weights.length / 2];
    counters.values().forEach(counter -> counter.weight -= median);
    counters.values().removeIf(counter -> counter.weight <= 0);
  }

  /** The {@code most} names with the highest counts, the highest first. */
  List<Count> top(int most) {
    return counters.entrySet().stream()
        .map(entry -> new Count(entry.getKey(), entry.getValue().count))
        .sorted(
            Comparator.comparingLong(Count::writes)
                .reversed()
                .thenComparing(Count::name, ByteString.unsignedLexicographicalComparator()))
        .limit(most)
        .toList();
  }
}
