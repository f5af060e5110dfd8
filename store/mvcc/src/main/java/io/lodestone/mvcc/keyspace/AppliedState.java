package io.lodestone.mvcc.keyspace;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.Rows;
import io.lodestone.mvcc.rocks.WriteBatchBuilder;
import java.nio.ByteBuffer;

/**
 * The position up to which a store has applied Raft's log: index, term, revision and compact
 * revision. It is one row of {@code meta}, written with every batch. Immutable.
 *
 * @param appliedIndex index of the last entry applied; 0 for none
 * @param revision newest main revision; 1 for an empty store
 * @param compactRevision reads below this revision fail; -1 if the store was never compacted
 */
public record AppliedState(
    long appliedIndex, long appliedTerm, long revision, long compactRevision) {
  private static final ByteString KEY = ByteString.copyFromUtf8("standing");
  private static final int LENGTH = 4 * Long.BYTES;

  /** The state of a store to which nothing was applied. */
  public static final AppliedState FRESH = new AppliedState(0, 0, 1, -1);

  public AppliedState {
    if (appliedIndex < 0 || revision < 1 || compactRevision < -1 || compactRevision > revision) {
      throw new IllegalArgumentException(
          "index " + appliedIndex + ", revision " + revision + ", compacted " + compactRevision);
    }
  }

  public AppliedState applied(long index, long term) {
    return new AppliedState(index, term, revision, compactRevision);
  }

  public AppliedState atRevision(long next) {
    return new AppliedState(appliedIndex, appliedTerm, next, compactRevision);
  }

  public AppliedState compactedAt(long compact) {
    return new AppliedState(appliedIndex, appliedTerm, revision, compact);
  }

  public static AppliedState read(Rows rows) {
    return rows.get(ColumnFamily.META, KEY).map(AppliedState::decode).orElse(FRESH);
  }

  private static AppliedState decode(ByteString row) {
    if (row.size() != LENGTH) {
      throw new CorruptDataException(
          "the store's applied state has " + row.size() + " bytes instead of " + LENGTH,
          "check the disk; restore this data directory from a backup");
    }
    ByteBuffer in = row.asReadOnlyByteBuffer();
    return new AppliedState(in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }

  public void writeTo(WriteBatchBuilder batch) {
    ByteBuffer row = ByteBuffer.allocate(LENGTH);
    row.putLong(appliedIndex).putLong(appliedTerm).putLong(revision).putLong(compactRevision);
    batch.put(ColumnFamily.META, KEY, ByteString.copyFrom(row.flip()));
  }
}
