package io.lodestone.mvcc.apply;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.mvcc.keyspace.CurrentKeyValue;
import io.lodestone.mvcc.keyspace.KeyBounds;
import io.lodestone.mvcc.keyspace.KeysAtRevision;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads keys as the present batch has changed them, and all other keys from storage. Confined to
 * one thread.
 *
 * <p>Single keys are looked up in a hash map. A sorted map is built only if a request in the batch
 * reads a range.
 */
final class BatchOverlay implements KeysAtRevision {
  private final KeysAtRevision stored;
  private final HeadCache cache;
  private final Map<ByteString, Optional<CurrentKeyValue>> changed = new HashMap<>();
  private final NavigableMap<ByteString, Optional<CurrentKeyValue>> sorted =
      new TreeMap<>(KeyBounds.ORDER);
  private boolean keepsOrder;

  private final Runnable settle;

  /**
   * @param settle brings all changes into storage, so that {@code stored} shows them
   */
  BatchOverlay(KeysAtRevision stored, HeadCache cache, Runnable settle) {
    this.cache = cache;
    this.stored = stored;
    this.settle = settle;
  }

  void put(ByteString key, CurrentKeyValue head) {
    change(key, Optional.of(head));
    cache.put(head);
  }

  void delete(ByteString key) {
    change(key, Optional.empty());
    cache.remove(key);
  }

  private void change(ByteString key, Optional<CurrentKeyValue> head) {
    changed.put(key, head);
    if (keepsOrder) {
      sorted.put(key, head);
    }
  }

  /** Forgets the changes, since they will not be stored. */
  void rollBack() {
    clear();
    cache.clear();
  }

  /** Forgets the changes, since they are stored. */
  void clear() {
    changed.clear();
    sorted.clear();
    keepsOrder = false;
  }

  @Override
  public Optional<CurrentKeyValue> get(ByteString key) {
    Optional<CurrentKeyValue> known = changed.get(key);
    return known != null ? known : stored.get(key);
  }

  @Override
  public Optional<CurrentKeyValue> metadata(ByteString key) {
    Optional<CurrentKeyValue> known = changed.get(key);
    return known != null ? known : cache.get(key).or(() -> stored.get(key));
  }

  @Override
  public List<Optional<CurrentKeyValue>> get(List<ByteString> keys) {
    return changed.isEmpty() ? stored.get(keys) : KeysAtRevision.super.get(keys);
  }

  @Override
  public long scan(KeyBounds bounds, long limit, Consumer<CurrentKeyValue> visitor) {
    if (bounds.isEmpty()) {
      return 0;
    }
    Collection<Entry<ByteString, Optional<CurrentKeyValue>>> changes = within(bounds);
    if (changes.isEmpty()) {
      return stored.scan(bounds, limit, visitor);
    }
    Merge merge = new Merge(changes.iterator(), limit, visitor);
    stored.scan(bounds, merge::stored);
    return merge.finish();
  }

  /** Reads one stored key more for each change, since a change hides at most one of them. */
  @Override
  public void first(KeyBounds bounds, long limit, Consumer<CurrentKeyValue> visitor) {
    if (bounds.isEmpty()) {
      return;
    }
    Collection<Entry<ByteString, Optional<CurrentKeyValue>>> changes = within(bounds);
    if (changes.isEmpty()) {
      stored.first(bounds, limit, visitor);
      return;
    }
    Merge merge = new Merge(changes.iterator(), limit, visitor);
    stored.first(bounds, limit + changes.size(), merge::stored);
    long unused = merge.finish();
  }

  @Override
  public CurrentKeyValue at(Revision revision) {
    settle.run();
    return stored.at(revision);
  }

  @Override
  public boolean any() {
    return count(new KeyBounds(ByteString.EMPTY, ByteString.EMPTY)) > 0;
  }

  private Collection<Entry<ByteString, Optional<CurrentKeyValue>>> within(KeyBounds bounds) {
    if (changed.isEmpty()) {
      return Collections.emptySet();
    }
    if (!keepsOrder) {
      sorted.putAll(changed);
      keepsOrder = true;
    }
    NavigableMap<ByteString, Optional<CurrentKeyValue>> range =
        bounds.to().isEmpty()
            ? sorted.tailMap(bounds.from(), true)
            : sorted.subMap(bounds.from(), true, bounds.to(), false);
    return range.entrySet();
  }

  /** Merges two ascending sequences; of a key in both, the changed one counts. */
  private static final class Merge {
    private final Iterator<Entry<ByteString, Optional<CurrentKeyValue>>> changes;
    private final long limit;
    private final Consumer<CurrentKeyValue> visitor;
    private Optional<Entry<ByteString, Optional<CurrentKeyValue>>> next;
    private long count;

    Merge(
        Iterator<Entry<ByteString, Optional<CurrentKeyValue>>> changes,
        long limit,
        Consumer<CurrentKeyValue> visitor) {
      this.changes = changes;
      this.limit = limit;
      this.visitor = visitor;
      this.next = Optional.of(changes.next());
    }

    void stored(CurrentKeyValue head) {
      while (next.isPresent() && KeyBounds.ORDER.compare(next.get().getKey(), head.key()) < 0) {
        takeChange();
      }
      if (next.isPresent() && next.get().getKey().equals(head.key())) {
        takeChange();
      } else {
        show(head);
      }
    }

    long finish() {
      while (next.isPresent()) {
        takeChange();
      }
      return count;
    }

    private void takeChange() {
      next.get().getValue().ifPresent(this::show);
      next = changes.hasNext() ? Optional.of(changes.next()) : Optional.empty();
    }

    private void show(CurrentKeyValue head) {
      if (count++ < limit) {
        visitor.accept(head);
      }
    }
  }
}
