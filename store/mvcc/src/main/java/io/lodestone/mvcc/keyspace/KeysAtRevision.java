package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the live keys at one revision. {@link NewestKeys} does this for the newest revision, and
 * {@link HistoricalKeys} for past ones.
 */
public interface KeysAtRevision {
  Optional<CurrentKeyValue> get(ByteString key);

  /**
   * The same for a caller that does not need the value. May be quicker, but reading the value
   * afterwards is slower.
   */
  default Optional<CurrentKeyValue> metadata(ByteString key) {
    return get(key);
  }

  /** The same for many keys, in their order. Ascending keys that lie close are quickest. */
  default List<Optional<CurrentKeyValue>> get(List<ByteString> keys) {
    return keys.stream().map(this::get).toList();
  }

  /**
   * Passes the first {@code limit} keys of a range to the visitor in ascending order, and returns
   * how many keys the range has in all.
   */
  long scan(KeyBounds bounds, long limit, Consumer<CurrentKeyValue> visitor);

  /**
   * Passes the first {@code limit} keys of a range to the visitor in ascending order, and reads no
   * others.
   */
  void first(KeyBounds bounds, long limit, Consumer<CurrentKeyValue> visitor);

  /** A key from a scan, by the position of its row. No scan may be in progress. */
  CurrentKeyValue at(Revision revision);

  /** Passes all keys of a range to the visitor in ascending order. */
  default void scan(KeyBounds bounds, Consumer<CurrentKeyValue> visitor) {
    scan(bounds, Long.MAX_VALUE, visitor);
  }

  /** True if any key exists. */
  boolean any();

  default long count(KeyBounds bounds) {
    return scan(bounds, 0, head -> {});
  }
}
