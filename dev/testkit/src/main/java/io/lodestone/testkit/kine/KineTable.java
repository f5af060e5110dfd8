package io.lodestone.testkit.kine;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** kine's one table, in memory: a row for each change, whose id is its revision. Thread-safe. */
final class KineTable {
  /** An SQL database uses up an id for each insert that fails. */
  private static final int HOLE_EVERY = 7;

  private final NavigableMap<Long, Event> rows = new TreeMap<>();
  private final Set<Consumer<Event>> watchers = new HashSet<>();
  private long compacted;

  KineTable() {
    append(put("compact_rev_key", ByteString.EMPTY, 0));
    append(put("/registry/health", ByteString.copyFromUtf8("{\"health\":\"true\"}"), 0));
  }

  static Event put(String key, ByteString value, long lease) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .setLease(lease))
        .build();
  }

  static Event delete(String key) {
    return put(key, ByteString.EMPTY, 0).toBuilder().setType(Event.EventType.DELETE).build();
  }

  /** An empty {@code end} means one key. Unlike in etcd, no end means infinity. */
  static boolean isIn(KeyValue row, String key, String end) {
    String name = row.getKey().toStringUtf8();
    return name.equals(key) || (name.compareTo(key) > 0 && name.compareTo(end) < 0);
  }

  synchronized long revision() {
    return rows.isEmpty() ? 0 : rows.lastKey();
  }

  synchronized long compacted() {
    return compacted;
  }

  synchronized void compact(long revision) {
    compacted = Math.max(compacted, revision);
  }

  /** Gives the change its revisions, and no version. */
  synchronized void append(Event change) {
    long revision = revision() + ((revision() + 1) % HOLE_EVERY == 0 ? 2 : 1);
    Optional<KeyValue> before = get(change.getKv().getKey().toStringUtf8());
    Event.Builder row = change.toBuilder();
    row.getKvBuilder()
        .setModRevision(revision)
        .setCreateRevision(before.map(KeyValue::getCreateRevision).orElse(revision));
    before.ifPresent(row::setPrevKv);
    rows.put(revision, row.build());
    watchers.forEach(watcher -> watcher.accept(row.build()));
  }

  synchronized Optional<KeyValue> get(String key) {
    return list(key, "", 0).stream().findFirst();
  }

  synchronized List<KeyValue> list(String key, String end, long revision) {
    if (revision > revision()) {
      throw refusal(ErrorCode.FUTURE_REVISION);
    }
    if (revision > 0 && revision < compacted) {
      throw refusal(ErrorCode.COMPACTED);
    }
    Map<String, KeyValue> live = new TreeMap<>();
    for (Event row : rows.headMap(revision > 0 ? revision : revision(), true).values()) {
      if (row.getType() == Event.EventType.DELETE) {
        live.remove(row.getKv().getKey().toStringUtf8());
      } else if (isIn(row.getKv(), key, end)) {
        live.put(row.getKv().getKey().toStringUtf8(), row.getKv());
      }
    }
    return List.copyOf(live.values());
  }

  private static RuntimeException refusal(ErrorCode code) {
    return Status.OUT_OF_RANGE.withDescription(code.text()).asRuntimeException();
  }

  /** Passes on every row from {@code revision} on, or only new ones for 0. */
  synchronized void watch(long revision, Consumer<Event> watcher) {
    if (revision > 0) {
      rows.tailMap(revision, true).values().forEach(watcher);
    }
    watchers.add(watcher);
  }

  synchronized void unwatch(Consumer<Event> watcher) {
    watchers.remove(watcher);
  }
}
