package io.lodestone.repository.tree;

import com.google.protobuf.ByteString;
import io.lodestone.revisions.spill.SpillingMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells for ranges of keys (zones) between which revisions any of their keys existed, so that a
 * scan can skip the others. Without zones, it skips nothing. Confined to one thread at a time.
 */
final class ZoneMap {
  /** By their first key. The last one has no end. */
  private final NavigableMap<ByteString, Zone> zones = new TreeMap<>(SpillingMap.ORDER);

  /** No key of it exists before the one revision, or from the other on. */
  private record Zone(long from, long until) {
    static final Zone EMPTY = new Zone(Long.MAX_VALUE, 0);

    boolean mayHaveKeysAt(long revision) {
      return from <= revision && revision < until;
    }
  }

  /** Begins a zone. None of the keys from here on may have been noted yet. */
  void split(ByteString firstKey) {
    zones.put(firstKey, Zone.EMPTY);
  }

  /** Notes that a key existed from one revision until just before another. */
  void note(ByteString key, long from, long until) {
    Map.Entry<ByteString, Zone> zone = zones.floorEntry(key);
    if (zone != null && (from < zone.getValue().from() || until > zone.getValue().until())) {
      zones.put(
          zone.getKey(),
          new Zone(
              Math.min(from, zone.getValue().from()), Math.max(until, zone.getValue().until())));
    }
  }

  /** The first key from {@code key} on that may exist at a revision; empty if there is none. */
  Optional<ByteString> firstCandidate(ByteString key, long revision) {
    Map.Entry<ByteString, Zone> own = zones.floorEntry(key);
    if (own == null || own.getValue().mayHaveKeysAt(revision)) {
      return Optional.of(key);
    }
    return zones.tailMap(key, false).entrySet().stream()
        .filter(zone -> zone.getValue().mayHaveKeysAt(revision))
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
