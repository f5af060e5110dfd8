package io.lodestone.mvcc.keyspace;

import io.lodestone.api.CountPreference;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeRequest.SortOrder;
import io.lodestone.api.etcdserverpb.RangeRequest.SortTarget;
import io.lodestone.api.mvccpb.KeyValue;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Answers range requests as etcd does. Some of etcd's rules are surprising:
 *
 * <ul>
 *   <li>{@code count} is the number of keys in the range, regardless of the limit and the filters;
 *   <li>if a request has a sort target but no sort order, only the keys within the limit are
 *       sorted, ascending;
 *   <li>if etcd does not know the sort order, the keys stay in key order;
 *   <li>filters and sort orders apply to all keys in the range, and the limit applies afterwards.
 * </ul>
 *
 * <p>Only keys that are returned take memory, not those that are only read.
 */
public final class RangeQueries {
  private RangeQueries() {}

  /**
   * The response without its header, from the keys of the revision that the request means.
   *
   * @param memory for the keys returned, which may refuse more of them
   */
  public static EncodedRange answer(
      RangeRequest request, KeysAtRevision keys, ResponseMemory memory) {
    Output output = new Output(request, memory);
    if (request.getRangeEnd().isEmpty()) {
      Optional<CurrentKeyValue> found = keys.get(request.getKey());
      if (!request.getCountOnly()) {
        found.filter(head -> passes(request, head)).ifPresent(output);
      }
      return output.keys.build(found.isPresent() ? 1 : 0);
    }
    KeyBounds bounds = KeyBounds.of(request.getKey(), request.getRangeEnd());
    if (request.getCountOnly()) {
      return EncodedRange.ofCount(keys.count(bounds));
    }
    if (CountPreference.skipsCount(request) && !isSorted(request) && !hasFilter(request)) {
      keys.first(bounds, fetchLimit(request), output);
      return output.keys.build(output.shown);
    }
    return output.keys.build(
        isSorted(request)
            ? new SortedRange(request, keys).scan(bounds, fetchLimit(request), output)
            : keys.scan(
                bounds,
                fetchLimit(request),
                hasFilter(request)
                    ? head -> {
                      if (passes(request, head)) {
                        output.accept(head);
                      }
                    }
                    : output));
  }

  /** Collects the keys that a request returns. The selected keys arrive in the requested order. */
  private static final class Output implements Consumer<CurrentKeyValue> {
    private final EncodedRange.Builder keys;
    private final long limit;
    private final boolean keysOnly;
    private long shown;

    Output(RangeRequest request, ResponseMemory memory) {
      this.keys = new EncodedRange.Builder(memory);
      this.limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
      this.keysOnly = request.getKeysOnly();
    }

    @Override
    public void accept(CurrentKeyValue head) {
      if (shown == limit) {
        keys.setMore();
        return;
      }
      shown++;
      keys.add(keysOnly ? head.withoutValue() : head.row());
    }
  }

  /**
   * The number of keys to read. It includes one more than requested, to know whether there are
   * more.
   */
  private static long fetchLimit(RangeRequest request) {
    boolean needsAll = request.getSortOrder() != SortOrder.NONE || hasFilter(request);
    return needsAll || request.getLimit() <= 0 || request.getLimit() == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : request.getLimit() + 1;
  }

  /** Whether the requested order may differ from the order of the keys. */
  private static boolean isSorted(RangeRequest request) {
    return switch (request.getSortOrder()) {
      case NONE, ASCEND -> request.getSortTarget() != SortTarget.KEY;
      case DESCEND -> true;
      case UNRECOGNIZED -> false;
    };
  }

  private static boolean hasFilter(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  /** Whether the filters of the request accept the key. */
  static boolean passes(RangeRequest request, CurrentKeyValue head) {
    if (!hasFilter(request)) {
      return true;
    }
    KeyValue kv = head.metadata();
    return within(kv.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && within(
            kv.getCreateRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean within(long revision, long min, long max) {
    return (max == 0 || revision <= max) && (min == 0 || revision >= min);
  }
}
