package io.lodestone.repository.describe;

import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A summary of a repository, read from headers only. Immutable.
 *
 * @param location the repository's address, without credentials
 */
public record RepositoryDescription(String location, List<LineageDescription> lineages) {
  public RepositoryDescription {
    lineages = List.copyOf(lineages);
  }

  /**
   * One lineage.
   *
   * @param prefix the prefix of all keys, if only those are backed up
   * @param ranges the ranges that can be restored, ascending
   * @param gaps the revisions between the ranges, which were never captured
   * @param expired the revisions between the ranges that retention has deleted
   * @param writer the status that the last writer has reported
   * @param successor the lineage that succeeds this one, if this one has ended
   * @param objects number of its objects
   * @param storedBytes their size
   * @param skipped the revisions between the ranges that a restore has skipped with its bump
   */
  public record LineageDescription(
      Lineage lineage,
      Optional<ByteString> prefix,
      List<Range> ranges,
      List<Gap> gaps,
      List<Gap> expired,
      List<BaseDescription> bases,
      Optional<WriterStatus> writer,
      Optional<String> successor,
      long lastSeq,
      long objects,
      long storedBytes,
      List<Gap> skipped) {
    public LineageDescription {
      ranges = List.copyOf(ranges);
      gaps = List.copyOf(gaps);
      expired = List.copyOf(expired);
      bases = List.copyOf(bases);
      skipped = List.copyOf(skipped);
    }
  }

  /**
   * Every revision in [firstRevision, lastRevision] can be restored; by time, every moment from
   * {@code from} on.
   */
  public record Range(long firstRevision, long lastRevision, Instant from, Instant to) {}

  /** The revisions [firstRevision, lastRevision] cannot be restored. */
  public record Gap(long firstRevision, long lastRevision, Instant after, Instant before) {}

  /**
   * One base.
   *
   * @param compactRevision -1 if the cluster had never compacted
   */
  public record BaseDescription(
      long seq,
      long revision,
      long compactRevision,
      StreamOrigin origin,
      Instant capturedAt,
      Reason reason,
      int parts,
      long storedBytes) {}
}
