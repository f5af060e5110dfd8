package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.compare.ComparisonResult.Proof;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Compares members without halting any: downloads a snapshot of each, and computes its HashKV here.
 * Each is compared with the one before it, so two files are on disk at a time, and a compaction
 * matters only if it falls between the two. Confined to one thread.
 */
@NullMarked
final class SnapshotChain {
  private static final long PAUSE_MILLIS = 5;
  private static final Duration CATCH_UP = Duration.ofMinutes(1);

  private final long least;
  private final long most;
  private final Path directory;

  private record Link(Side side, Endpoint member) {}

  /**
   * Each pair is compared at the newest revision from {@code least} to {@code most} that both have.
   */
  SnapshotChain(long least, long most, Path directory) {
    this.least = least;
    this.most = most;
    this.directory = directory;
  }

  /** Empty if a compaction has removed the revision at which a pair was to be compared. */
  Optional<ComparisonResult> compare(List<Side> sides, int mostKeys)
      throws IOException, InterruptedException {
    List<Link> links =
        sides.stream()
            .flatMap(side -> side.members().stream().map(member -> new Link(side, member)))
            .toList();
    Deque<MemberSnapshotFile> files = new ArrayDeque<>();
    long compacted = -1;
    long reached = most;
    try {
      files.add(download(links.get(0)));
      for (Link link : links.subList(1, links.size())) {
        files.add(download(link));
        try (MemberSnapshotFile earlier = files.removeFirst()) {
          MemberSnapshotFile later = files.getFirst();
          long revision = Math.min(most, Math.min(earlier.revision(), later.revision()));
          compacted = earlier.compactRevision(later);
          if (compacted > revision) {
            return Optional.empty();
          }
          reached = Math.min(reached, revision);
          List<ByteString> keys =
              earlier.hash(compacted, revision).equals(later.hash(compacted, revision))
                  ? List.of()
                  : earlier.differing(later, revision, mostKeys);
          if (!keys.isEmpty()) {
            return Optional.of(
                new ComparisonResult(
                    Proof.DIGEST, revision, compacted, List.of(), keys, List.of()));
          }
        }
      }
    } finally {
      for (MemberSnapshotFile file : files) {
        file.close();
      }
    }
    return Optional.of(
        new ComparisonResult(Proof.HASH_KV, reached, compacted, List.of(), List.of(), List.of()));
  }

  private MemberSnapshotFile download(Link link) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + CATCH_UP.toNanos();
    while (link.side().cluster().appliedRevision(link.member()) < least) {
      if (System.nanoTime() - deadline > 0) {
        throw new LodestoneException(
            link.member() + " has not reached revision " + least,
            "find out why this member of the "
                + link.side().name()
                + " lags behind, then try again");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return MemberSnapshotFile.download(link.side().cluster(), link.member(), directory);
  }
}
