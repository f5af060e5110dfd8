package io.lodestone.console.keys;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Keys that were deleted together: in one revision, or in one folder within a few seconds.
 * Immutable.
 *
 * @param revision that of the first deletion
 * @param path the key if it is only one, and else the folder that has them all
 */
public record Deletion(long revision, Instant at, long keys, ByteString path) {
  private static final Duration TOGETHER = Duration.ofSeconds(5);

  /** This deletion with one more key; empty if that key belongs to another. */
  Optional<Deletion> with(Deletion next) {
    ByteString folder = commonFolder(path, next.path);
    boolean together =
        next.revision == revision || (folder.size() > 1 && next.at.isBefore(at.plus(TOGETHER)));
    return together
        ? Optional.of(new Deletion(revision, at, keys + next.keys, folder))
        : Optional.empty();
  }

  /** The longest beginning of both that ends with a slash; empty if there is none. */
  public static ByteString commonFolder(ByteString one, ByteString other) {
    int folder = 0;
    for (int i = 0;
        i < Math.min(one.size(), other.size()) && one.byteAt(i) == other.byteAt(i);
        i++) {
      folder = one.byteAt(i) == '/' ? i + 1 : folder;
    }
    return one.substring(0, folder);
  }
}
