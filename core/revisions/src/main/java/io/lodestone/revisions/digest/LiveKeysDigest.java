package io.lodestone.revisions.digest;

import com.google.common.hash.Hashing;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RowScan;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A checksum of the keys that are alive at one revision, with their values, revisions, versions and
 * leases. It depends neither on their order nor on compactions, so range requests and the rows of a
 * database give the same result. It is never stored. Immutable.
 */
@NullMarked
public record LiveKeysDigest(long revision, long keys, long checksum) {
  public static LiveKeysDigest empty(long revision) {
    return new LiveKeysDigest(revision, 0, 0);
  }

  /** The rows must not be compacted beyond {@code revision}. */
  public static LiveKeysDigest of(RowScan rows, long revision) throws IOException {
    LiveVersions live = LiveVersions.find(rows, revision, revision);
    LiveKeysDigest[] digest = {empty(revision)};
    HashKv.scanUpTo(
        rows,
        revision,
        (row, ordinal) -> {
          if (live.contains(ordinal)) {
            digest[0] = digest[0].plus(row.keyValue());
          }
        });
    return digest[0];
  }

  public LiveKeysDigest plus(KeyValue key) {
    long hash = Hashing.farmHashFingerprint64().hashBytes(key.toByteArray()).asLong();
    return new LiveKeysDigest(revision, keys + 1, checksum + hash);
  }
}
