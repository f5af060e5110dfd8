package io.lodestone.migrate.simulation;

import java.util.List;

/** What one revision has changed. */
record Change(long revision, List<StoredKey> puts, List<String> deletions) {
  Change {
    puts = List.copyOf(puts);
    deletions = List.copyOf(deletions);
  }
}
