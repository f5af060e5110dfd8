package io.lodestone.migrate.simulation;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The keys and the history of a {@link SimulatedEtcd}. Confined to its simulation. */
final class Keyspace {
  private static final long EMPTY_REVISION = 1;

  private final NavigableMap<String, StoredKey> keys = new TreeMap<>();

  /** Has the compacted revisions too, for the checks of a test. */
  private final List<Change> history = new ArrayList<>();

  private long compactRevision;

  long revision() {
    return EMPTY_REVISION + history.size();
  }

  long compactRevision() {
    return compactRevision;
  }

  NavigableMap<String, StoredKey> keys() {
    return Collections.unmodifiableNavigableMap(keys);
  }

  List<Change> history() {
    return Collections.unmodifiableList(history);
  }

  List<StoredKey> withPrefix(String prefix) {
    return List.copyOf(keys.subMap(prefix, prefix + Character.MAX_VALUE).values());
  }

  List<String> attachedTo(LeaseId lease) {
    return keys.values().stream()
        .filter(key -> key.lease().equals(lease))
        .map(StoredKey::key)
        .toList();
  }

  void put(String key, String value, LeaseId lease) {
    write(List.of(new StoredKey(key, value, lease, 0, 0)), List.of());
  }

  /** Makes one revision, unless nothing changes. Ignores the revisions in {@code puts}. */
  void write(List<StoredKey> puts, List<String> deletions) {
    long next = revision() + 1;
    List<String> deleted = new ArrayList<>();
    for (String key : deletions) {
      if (keys.remove(key) != null) {
        deleted.add(key);
      }
    }
    List<StoredKey> written = new ArrayList<>();
    for (StoredKey put : puts) {
      StoredKey previous = keys.get(put.key());
      long created = previous == null ? next : previous.createRevision();
      StoredKey stored = new StoredKey(put.key(), put.value(), put.lease(), created, next);
      keys.put(put.key(), stored);
      written.add(stored);
    }
    if (!written.isEmpty() || !deleted.isEmpty()) {
      history.add(new Change(next, written, deleted));
    }
  }

  /** Fails as a watch does if the next revision lies before the compacted one. */
  List<Change> changesAfter(long revision) {
    if (revision + 1 < compactRevision) {
      throw new StoreException(ErrorCode.COMPACTED);
    }
    int from = (int) Math.min(history.size(), Math.max(0, revision - EMPTY_REVISION));
    return List.copyOf(history.subList(from, history.size()));
  }

  Outcome compact(long revision) {
    if (revision <= compactRevision || revision > revision()) {
      return Outcome.WRONG_REVISION;
    }
    compactRevision = revision;
    return Outcome.OK;
  }

  void replaceWith(Keyspace other) {
    keys.clear();
    keys.putAll(other.keys);
    history.clear();
    history.addAll(other.history);
    compactRevision = other.compactRevision;
  }
}
