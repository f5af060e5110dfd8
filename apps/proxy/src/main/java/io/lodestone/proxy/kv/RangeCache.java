package io.lodestone.proxy.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.proxy.call.Cancellable;
import io.lodestone.proxy.call.Effect;
import io.lodestone.proxy.call.RawMessage;
import io.lodestone.proxy.call.UnaryCallback;
import io.lodestone.proxy.call.UnaryHandler;
import io.lodestone.proxy.call.UnaryRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Answers serializable reads from earlier responses to the same request with the same token.
 * Confined to the proxy thread.
 *
 * <p>A write through this proxy removes the entries of its keys before it is acknowledged, so the
 * cache never hides it. Other writes are hidden for the maximum age at most. An entry is created
 * when its read is sent, and filled later: a write that completes in between removes it too.
 */
public final class RangeCache implements UnaryHandler {
  /** Each write is compared with all entries of more than one key. */
  private static final int MOST_RANGES = 256;

  private static final int ENTRY_OVERHEAD_BYTES = 512;
  private static final int ENTRY_SHARE = 8;

  private final CacheSettings settings;
  private final UnaryHandler next;

  /** The oldest first. */
  private final Map<RangeKey, Entry> entries = new LinkedHashMap<>();

  private final NavigableMap<ByteString, Set<Entry>> singles =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  private final Set<Entry> ranges = new LinkedHashSet<>();
  private long sizeBytes;
  private long hits;
  private long misses;

  private static final class Entry {
    private final RangeKey key;
    private final long createdNanos = System.nanoTime();
    private Optional<RawMessage> response = Optional.empty();

    Entry(RangeKey key) {
      this.key = key;
    }

    long sizeBytes() {
      return ENTRY_OVERHEAD_BYTES
          + (long) key.request().getSerializedSize()
          + key.metadata().token().map(String::length).orElse(0)
          + response.map(RawMessage::sizeBytes).orElse(0L);
    }
  }

  public RangeCache(CacheSettings settings, UnaryHandler next) {
    this.settings = settings;
    this.next = next;
  }

  @Override
  public Cancellable call(UnaryRequest request, UnaryCallback callback) {
    if (!settings.isEnabled()) {
      return next.call(request, callback);
    }
    if (request.message() instanceof RangeRequest range && range.getSerializable()) {
      return read(new RangeKey(range, request.metadata()), request, callback);
    }
    if (request.effect() == Effect.READ || request.message() instanceof LeaseGrantRequest) {
      return next.call(request, callback);
    }
    return next.call(request, callback.after(() -> invalidate(request.message())));
  }

  private Cancellable read(RangeKey key, UnaryRequest request, UnaryCallback callback) {
    evict();
    Entry known = entries.get(key);
    if (known != null && known.response.isPresent()) {
      hits++;
      callback.onResponse(known.response.get());
      return Cancellable.DONE;
    }
    misses++;
    Entry entry = known == null ? add(key) : known;
    return next.call(request, callback.rewriting(response -> fill(entry, response)));
  }

  private Entry add(RangeKey key) {
    Entry entry = new Entry(key);
    entries.put(key, entry);
    sizeBytes += entry.sizeBytes();
    if (key.range().isSingle()) {
      singles.computeIfAbsent(key.request().getKey(), any -> new HashSet<>()).add(entry);
    } else {
      ranges.add(entry);
      if (ranges.size() > MOST_RANGES) {
        remove(ranges.iterator().next());
      }
    }
    return entry;
  }

  private RawMessage fill(Entry entry, RawMessage response) {
    if (entries.get(entry.key) == entry
        && entry.response.isEmpty()
        && response.sizeBytes() <= settings.maxBytes() / ENTRY_SHARE) {
      entry.response = Optional.of(response);
      sizeBytes += response.sizeBytes();
      evict();
    }
    return response;
  }

  /** Removes the oldest entries while they are too old, or take too much memory. */
  private void evict() {
    long now = System.nanoTime();
    while (!entries.isEmpty()) {
      Entry oldest = entries.values().iterator().next();
      if (sizeBytes <= settings.maxBytes()
          && now - oldest.createdNanos < settings.maxAge().toNanos()) {
        return;
      }
      remove(oldest);
    }
  }

  private void remove(Entry entry) {
    entries.remove(entry.key);
    sizeBytes -= entry.sizeBytes();
    if (!ranges.remove(entry)) {
      Set<Entry> ofKey = singles.get(entry.key.request().getKey());
      ofKey.remove(entry);
      if (ofKey.isEmpty()) {
        singles.remove(entry.key.request().getKey());
      }
    }
  }

  /** Requests without keys, such as a revocation or a change of roles, may affect any entry. */
  private void invalidate(Message write) {
    if (entries.isEmpty()) {
      return;
    }
    if (write instanceof PutRequest put) {
      invalidate(KeyRange.single(put.getKey()));
    } else if (write instanceof DeleteRangeRequest delete) {
      invalidate(new KeyRange(delete.getKey(), delete.getRangeEnd()));
    } else if (write instanceof TxnRequest txn) {
      txn.getSuccessList().forEach(this::invalidate);
      txn.getFailureList().forEach(this::invalidate);
    } else if (write instanceof RequestOp operation) {
      switch (operation.getRequestCase()) {
        case REQUEST_PUT -> invalidate(operation.getRequestPut());
        case REQUEST_DELETE_RANGE -> invalidate(operation.getRequestDeleteRange());
        case REQUEST_TXN -> invalidate(operation.getRequestTxn());
        case REQUEST_RANGE, REQUEST_NOT_SET -> {
          // These change nothing.
        }
      }
    } else {
      clear();
    }
  }

  private void invalidate(KeyRange written) {
    List<Entry> stale = new ArrayList<>();
    for (Map.Entry<ByteString, Set<Entry>> single :
        singles.tailMap(written.start(), true).entrySet()) {
      if (!written.contains(single.getKey())) {
        break;
      }
      stale.addAll(single.getValue());
    }
    for (Entry entry : ranges) {
      KeyRange read = entry.key.range();
      if (read.contains(written.start()) || written.contains(read.start())) {
        stale.add(entry);
      }
    }
    stale.forEach(this::remove);
  }

  public void clear() {
    entries.clear();
    singles.clear();
    ranges.clear();
    sizeBytes = 0;
  }

  public long hits() {
    return hits;
  }

  public long misses() {
    return misses;
  }

  public long sizeBytes() {
    return sizeBytes;
  }
}
