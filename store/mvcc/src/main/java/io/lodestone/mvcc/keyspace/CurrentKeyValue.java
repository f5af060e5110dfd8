package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.revisions.RevisionRecord;
import java.util.Optional;

/**
 * The newest version of a live key. A long value is stored only in the history, and is read from
 * there on demand, while the read view is open. Parsed on demand; confined to one thread.
 */
public final class CurrentKeyValue {
  /**
   * The size from which a value counts as long: half a block. Such a value has no neighbours in its
   * block that a scan of heads would read too.
   */
  public static final int LONG_VALUE_BYTES = 4 << 10;

  /** Flag in the stored sub revision: the value is in the history. */
  private static final int VALUE_IN_HISTORY = 1 << 31;

  /**
   * The stored KeyValue, without its value if that is in the history only; empty if only {@link
   * #metadata} is known.
   */
  private final ByteString encoded;

  private final long sub;
  private final boolean hasValue;
  private final Optional<Rows> rows;
  private Optional<KeyValue> metadata;

  private CurrentKeyValue(
      ByteString encoded,
      Optional<KeyValue> metadata,
      long sub,
      boolean hasValue,
      Optional<Rows> rows) {
    this.encoded = encoded;
    this.metadata = metadata;
    this.sub = sub;
    this.hasValue = hasValue;
    this.rows = rows;
  }

  public static CurrentKeyValue of(KeyValue keyValue, long sub) {
    return new CurrentKeyValue(
        keyValue.toByteString(), Optional.of(keyValue), sub, true, Optional.empty());
  }

  /** Makes the key from a KeyValue without its value, which is in the history of {@code rows}. */
  public static CurrentKeyValue ofMetadata(KeyValue metadata, long sub, Rows rows) {
    return new CurrentKeyValue(
        ByteString.EMPTY, Optional.of(metadata), sub, false, Optional.of(rows));
  }

  /** Makes the key from an encoded KeyValue, which is a value of {@code revisions}. */
  public static CurrentKeyValue ofRow(ByteString row, long sub) {
    return new CurrentKeyValue(row, Optional.empty(), sub, true, Optional.empty());
  }

  /** Reads the put of a key at {@code revision} from the history. */
  static CurrentKeyValue at(Revision revision, Rows rows) {
    return ofRow(row(revision, rows), revision.sub());
  }

  /**
   * Reads a value of the {@code head} family: the row, without its value if that is long, then the
   * sub revision in 4 bytes, big endian, whose highest bit is set if the value was left out.
   *
   * @param rows where the row was read
   */
  public static CurrentKeyValue ofStored(ByteString stored, Rows rows) {
    int end = stored.size() - Integer.BYTES;
    if (end < 0) {
      throw new CorruptDataException(
          "a head row of " + stored.size() + " bytes is too short",
          "check the disk; restore this data directory from a backup");
    }
    int sub = 0;
    for (int i = end; i < stored.size(); i++) {
      sub = sub << Byte.SIZE | (stored.byteAt(i) & 0xff);
    }
    boolean complete = (sub & VALUE_IN_HISTORY) == 0;
    return new CurrentKeyValue(
        stored.substring(0, end),
        Optional.empty(),
        sub & ~VALUE_IN_HISTORY,
        complete,
        Optional.of(rows));
  }

  private static ByteString row(Revision at, Rows rows) {
    return rows.get(ColumnFamily.REVISIONS, RowKeys.of(at, false))
        .orElseThrow(
            () ->
                new CorruptDataException(
                    "the row of revision " + at + ", which a key refers to, is missing",
                    "check the disk; restore this data directory from a backup"));
  }

  /** The value of this key's row in the {@code head} family. */
  public ByteString stored() {
    return hasValue && metadata().getValue().size() < LONG_VALUE_BYTES
        ? KeyValues.followedBy(encoded, Math.toIntExact(sub))
        : storedWithoutValue();
  }

  /** Like {@link #stored}, but leaves a short value in the history too. */
  public ByteString storedWithoutValue() {
    return KeyValues.followedBy(withoutValue(), Math.toIntExact(sub) | VALUE_IN_HISTORY);
  }

  /** The encoded KeyValue without its value, for a request that wants keys only. */
  ByteString withoutValue() {
    return hasValue || encoded.isEmpty()
        ? metadata().toBuilder().clearValue().build().toByteString()
        : encoded;
  }

  /** Whether the value is in memory, so that it need not be read from the history. */
  boolean hasValue() {
    return hasValue;
  }

  /** The KeyValue as the history has it. */
  public KeyValue keyValue() {
    return hasValue ? metadata() : KeyValues.parse(row());
  }

  /** The same, but possibly without the value. */
  public KeyValue metadata() {
    if (metadata.isEmpty()) {
      metadata = Optional.of(KeyValues.parse(encoded));
    }
    return metadata.get();
  }

  /** The encoded KeyValue, the value of its row in {@code revisions}. */
  public ByteString row() {
    return hasValue ? encoded : row(revision(), rows.orElseThrow());
  }

  /** The position of its row in the history. */
  Revision revision() {
    return new Revision(metadata().getModRevision(), sub);
  }

  public long sub() {
    return sub;
  }

  public ByteString key() {
    return metadata.map(KeyValue::getKey).orElseGet(() -> KeyValues.key(encoded));
  }

  public long lease() {
    return metadata().getLease();
  }

  /** The row as stored in the history. */
  public RevisionRecord record() {
    return new RevisionRecord(revision(), false, row());
  }
}
