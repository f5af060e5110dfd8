package io.lodestone.repository.contents;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * One version of a key, without its value. Immutable.
 *
 * @param revision the main revision of the change
 * @param deleted whether the change deleted the key; if so, the numbers from {@code createRevision}
 *     to {@code lease} are 0
 * @param version the number of changes since the key was created
 * @param valueBytes the length of the value
 * @param lease the id of the lease; 0 for none
 * @param at the time when the revision was complete, by the backup agent's clock; empty if only a
 *     base (a full snapshot) has this version
 * @param capturedLate whether the agent had been away, so that it may be much older than {@code at}
 */
public record KeyVersion(
    ByteString key,
    long revision,
    boolean deleted,
    long createRevision,
    long version,
    long valueBytes,
    long lease,
    Optional<Instant> at,
    boolean capturedLate) {
  /** A version that was captured in time. */
  public KeyVersion(
      ByteString key,
      long revision,
      boolean deleted,
      long createRevision,
      long version,
      long valueBytes,
      long lease,
      Optional<Instant> at) {
    this(key, revision, deleted, createRevision, version, valueBytes, lease, at, false);
  }

  public static KeyVersion of(RevisionRecord row, Optional<Instant> at) {
    return of(row, at, false);
  }

  static KeyVersion of(RevisionRecord row, Optional<Instant> at, boolean capturedLate) {
    KeyValue value = row.keyValue();
    return new KeyVersion(
        row.key(),
        row.main(),
        row.tombstone(),
        value.getCreateRevision(),
        value.getVersion(),
        value.getValue().size(),
        value.getLease(),
        at,
        capturedLate);
  }

  public KeyVersion withKey(ByteString same) {
    return new KeyVersion(
        same, revision, deleted, createRevision, version, valueBytes, lease, at, capturedLate);
  }
}
