package io.lodestone.repository.format;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The keys that a search asks for: any number of single keys and ranges. Immutable. */
@NullMarked
public final class KeyRanges {
  private final List<KeyRange> ranges;

  /** Disjoint intervals, each from its start to its exclusive end, if it has one. */
  private final NavigableMap<byte[], Optional<byte[]>> ends =
      new TreeMap<>(Arrays::compareUnsigned);

  private KeyRanges(Collection<KeyRange> ranges) {
    this.ranges = List.copyOf(ranges);
    NavigableMap<byte[], Optional<byte[]>> sorted = new TreeMap<>(Arrays::compareUnsigned);
    ranges.forEach(
        range -> sorted.merge(range.start().toByteArray(), end(range), KeyRanges::later));
    sorted.forEach(
        (start, end) ->
            ends.merge(contains(start) ? ends.lastKey() : start, end, KeyRanges::later));
  }

  public static KeyRanges of(KeyRange range) {
    return of(List.of(range));
  }

  /** The ranges may overlap. */
  public static KeyRanges of(Collection<KeyRange> ranges) {
    return new KeyRanges(ranges);
  }

  private static Optional<byte[]> end(KeyRange range) {
    if (range.isSingle()) {
      return Optional.of(successor(range.start()).toByteArray());
    }
    return range.isFromKey() ? Optional.empty() : Optional.of(range.end().toByteArray());
  }

  private static ByteString successor(ByteString key) {
    return key.concat(ByteString.copyFrom(new byte[1]));
  }

  private static Optional<byte[]> later(Optional<byte[]> one, Optional<byte[]> other) {
    return one.isEmpty() || !isBelow(one.get(), other) ? one : other;
  }

  private static boolean isBelow(byte[] key, Optional<byte[]> end) {
    return end.isEmpty() || Arrays.compareUnsigned(key, end.get()) < 0;
  }

  /** The ranges as they were given. */
  public List<KeyRange> ranges() {
    return ranges;
  }

  /** Whether no key is left out. */
  public boolean isAll() {
    return ranges.contains(KeyRange.all());
  }

  public boolean contains(ByteString key) {
    return contains(key.toByteArray());
  }

  boolean contains(byte[] key) {
    Map.Entry<byte[], Optional<byte[]>> interval = ends.floorEntry(key);
    return interval != null && isBelow(key, interval.getValue());
  }

  /** Whether any of these keys is in {@code [start, end)}. */
  boolean overlaps(byte[] start, Optional<byte[]> end) {
    byte[] next = ends.higherKey(start);
    return contains(start) || (next != null && isBelow(next, end));
  }

  /** Returns ranges that contain each of these keys after it was cut to {@code bytes}. */
  KeyRanges cutTo(int bytes) {
    return of(ranges.stream().map(range -> cut(range, bytes)).toList());
  }

  private static KeyRange cut(KeyRange range, int bytes) {
    ByteString end = range.end();
    return new KeyRange(
        range.start().substring(0, Math.min(bytes, range.start().size())),
        end.size() > bytes ? successor(end.substring(0, bytes)) : end);
  }
}
