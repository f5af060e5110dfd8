package io.lodestone.repository.deletions;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;

/** What the changes alone do not tell about a deletion. A cluster or a backup answers. */
public interface KeyFacts {
  /** Counts the keys of a range at {@code revision}, or shortly after it. */
  long count(KeyRange range, long revision);

  /** Returns whether a key had a lease when {@code revision} deleted it; false if unknown. */
  boolean hadLease(ByteString key, long revision);
}
