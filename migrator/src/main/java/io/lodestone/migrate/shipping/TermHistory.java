package io.lodestone.migrate.shipping;

import com.google.common.collect.Lists;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.JournalEntry.Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Knows from the journal which term each entry of the destination's log should have. Confined to
 * the migration's thread.
 */
final class TermHistory {
  private final Journal journal;

  /** The first entry of each term, in the order in which the terms began. */
  private final List<LogPosition> beginnings = new ArrayList<>();

  TermHistory(Journal journal, LogPosition seed) {
    this.journal = journal;
    beginnings.add(seed);
    for (JournalEntry entry : journal.entries()) {
      if (entry.event() == Event.SEEDED) {
        beginnings.subList(1, beginnings.size()).clear();
      } else if (entry.event() == Event.LEADING) {
        beginnings.add(
            new LogPosition(
                Long.parseLong(entry.fact("index")), Long.parseLong(entry.fact("term"))));
      }
    }
  }

  /** The first entry of the newest term that covers {@code index}; empty before the seed. */
  Optional<LogPosition> termOf(long index) {
    return Lists.reverse(beginnings).stream().filter(first -> first.index() <= index).findFirst();
  }

  /** Begins a term at {@code index}, and returns its number. When this returns, that is on disk. */
  long begin(long index) throws IOException {
    long term = beginnings.get(beginnings.size() - 1).term() + 1;
    journal.record(
        Event.LEADING, Map.of("term", Long.toString(term), "index", Long.toString(index)));
    beginnings.add(new LogPosition(index, term));
    return term;
  }
}
