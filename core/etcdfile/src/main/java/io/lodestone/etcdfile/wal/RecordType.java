package io.lodestone.etcdfile.wal;

/** The types of WAL records; their numbers are on disk. */
final class RecordType {
  /** {@code etcdserverpb.Metadata}: the ids of the member and of its cluster. */
  static final long METADATA = 1;

  /** {@code raftpb.Entry}. */
  static final long ENTRY = 2;

  /** {@code raftpb.HardState}. */
  static final long STATE = 3;

  /** No data, but the chained checksum at the end of the previous file. */
  static final long CRC = 4;

  /** {@code walpb.Snapshot}. */
  static final long SNAPSHOT = 5;

  private RecordType() {}
}
