package io.lodestone.proxy.traffic;

import io.lodestone.api.proxypb.TrafficRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** A bounded table of counters. Keys beyond the bound share the row {@value #OTHERS}. */
final class TrafficTable<K> {
  static final String OTHERS = "(others)";

  private final int mostRows;
  private final Function<K, String> names;
  private final Map<K, TrafficCounters> rows = new HashMap<>();
  private final TrafficCounters others = new TrafficCounters(OTHERS);

  TrafficTable(int mostRows, Function<K, String> names) {
    this.mostRows = mostRows;
    this.names = names;
  }

  TrafficCounters row(K key) {
    TrafficCounters row = rows.get(key);
    if (row != null) {
      return row;
    }
    return rows.size() < mostRows
        ? rows.computeIfAbsent(key, absent -> new TrafficCounters(names.apply(absent)))
        : others;
  }

  /** Removes the rows that were idle since the last call. */
  void sweep() {
    rows.values().removeIf(TrafficCounters::sweep);
  }

  List<TrafficRow> toRows() {
    return Stream.concat(rows.values().stream(), Stream.of(others).filter(row -> row.requests > 0))
        .map(TrafficCounters::toRow)
        .toList();
  }
}
