package io.lodestone.revisions.spill;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Merges several cursors into one. If several of them have an entry for the same key, the newest
 * cursor's is returned. Confined to one thread.
 */
final class MergedCursor implements EntryCursor {
  /** Those that stand at a later key than this cursor. */
  private final PriorityQueue<Part> ahead =
      new PriorityQueue<>(
          Comparator.comparing(Part::key, SpillingMap.ORDER).thenComparingInt(Part::age));

  /** Those that stand at the current key, the newest first. At the beginning, all. */
  private final List<Part> current = new ArrayList<>();

  private record Part(int age, EntryCursor entries) {
    ByteString key() {
      return entries.key();
    }
  }

  MergedCursor(List<? extends EntryCursor> newestFirst) {
    for (EntryCursor entries : newestFirst) {
      current.add(new Part(current.size(), entries));
    }
  }

  @Override
  public boolean next() throws IOException {
    for (Part part : current) {
      if (part.entries().next()) {
        ahead.add(part);
      }
    }
    current.clear();
    while (!ahead.isEmpty() && (current.isEmpty() || ahead.peek().key().equals(key()))) {
      current.add(ahead.remove());
    }
    return !current.isEmpty();
  }

  @Override
  public ByteString key() {
    return current.get(0).key();
  }

  @Override
  public ByteString value() throws IOException {
    return current.get(0).entries().value();
  }
}
