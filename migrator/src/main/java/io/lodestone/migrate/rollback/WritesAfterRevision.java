package io.lodestone.migrate.rollback;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Describes which keys a cluster has written after a revision. If such writes prevent a rollback,
 * the error message names the keys.
 */
final class WritesAfterRevision {
  private static final int NAMED = 10;
  private static final int COUNTED = 100_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private WritesAfterRevision() {}

  /**
   * Describes the writes after {@code revision}, for example {@code 3 writes up to revision 12, to
   * a, b and 1 more}.
   *
   * @param head the cluster's newest revision, later than {@code revision}
   * @param counts selects the writes to describe
   */
  static String of(
      RevisionSource cluster, long revision, long head, Predicate<RevisionRecord> counts)
      throws IOException, InterruptedException {
    Set<ByteString> keys = new LinkedHashSet<>();
    long writes = 0;
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try (RevisionStream stream = cluster.openAfter(revision)) {
      while (writes < COUNTED && System.nanoTime() - deadline < 0) {
        Optional<StreamItem> item = stream.poll(TIMEOUT);
        if (item.isEmpty() || item.get() instanceof BaseStart) {
          break; // compacted away: only the count of revisions is left
        }
        if (item.get() instanceof RevisionRecord row) {
          if (counts.test(row)) {
            writes++;
            keys.add(row.key());
          }
        } else if (item.get() instanceof Complete mark && mark.revision() >= head) {
          return Quantities.count(writes, "write")
              + " up to revision "
              + head
              + ", to "
              + named(keys);
        }
      }
    }
    String known = keys.isEmpty() ? "" : ", including to " + named(keys);
    return Quantities.count(head - revision, "revision") + " up to " + head + known;
  }

  private static String named(Set<ByteString> keys) {
    String first = keys.stream().limit(NAMED).map(KeyText::of).collect(Collectors.joining(", "));
    return keys.size() > NAMED ? first + " and " + (keys.size() - NAMED) + " more" : first;
  }
}
