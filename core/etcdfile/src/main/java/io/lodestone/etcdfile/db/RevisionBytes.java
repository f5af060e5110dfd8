package io.lodestone.etcdfile.db;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.revisions.RevisionRecord;
import java.util.Optional;

/**
 * Converts main revisions to and from the 17-byte form of etcd's row keys. The compact revisions in
 * {@code meta} have this form too.
 */
final class RevisionBytes {
  private RevisionBytes() {}

  static ByteString of(long main) {
    return of(new Revision(main, 0));
  }

  static ByteString of(Revision revision) {
    return new RevisionRecord(revision, false, ByteString.EMPTY).rowKey();
  }

  /** The main revision in {@code rowKey}; empty if that is not the key of a row. */
  static Optional<Long> main(ByteString rowKey) {
    if (rowKey.size() != RevisionRecord.ROW_KEY_LENGTH || rowKey.byteAt(Long.BYTES) != '_') {
      return Optional.empty();
    }
    long main = rowKey.asReadOnlyByteBuffer().getLong();
    return main < 0 ? Optional.empty() : Optional.of(main);
  }

  /** Whether this is the key of a row, which for a tombstone is one byte longer. */
  static boolean isRowKey(ByteString key) {
    int longer = key.size() - RevisionRecord.ROW_KEY_LENGTH;
    return (longer == 0 || longer == 1) && key.byteAt(Long.BYTES) == '_';
  }
}
