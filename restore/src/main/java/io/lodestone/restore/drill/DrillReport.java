package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.lodestone.repository.SourceHash;
import io.lodestone.restore.TransferReport;
import io.lodestone.revisions.digest.HashKv;
import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link Drill}, which restores a stream for a test.
 *
 * @param transfer what was restored, and how long it took
 * @param hash hash of the temporary store
 * @param memberHash hash of the etcd member's data directory
 * @param differing the first keys, at most 20, that differ between the two
 * @param sideStateEqual whether leases, users and roles in the member's data directory equal those
 *     in the stream
 * @param captured the hash that the source reported for this revision or an earlier one, when it
 *     was backed up. Empty if there is none, or if it cannot be compared because the source was
 *     less compacted then than the backup is
 * @param source the running source's response for the same revision; empty if it was not asked
 */
public record DrillReport(
    TransferReport transfer,
    HashKv hash,
    HashKv memberHash,
    List<ByteString> differing,
    boolean sideStateEqual,
    Optional<CapturedHash> captured,
    Optional<SourceAnswer> source) {
  public DrillReport {
    differing = List.copyOf(differing);
  }

  /**
   * The hash that the source returned when the revision was backed up, and that of the restored
   * member.
   */
  public record CapturedHash(SourceHash hash, HashKv ours) {
    public boolean agrees() {
      return hash.agrees(ours);
    }
  }

  /**
   * The source's hash and ours, at the source's compact revision.
   *
   * @param hash empty if the source has compacted past the revision
   */
  public record SourceAnswer(Optional<HashKv> hash, Optional<HashKv> ours) {
    public boolean agrees() {
      return hash.isPresent() && hash.equals(ours);
    }
  }

  /** Whether the restored data has the source's own hash, captured or requested now. */
  public boolean agreesWithSource() {
    return captured.filter(CapturedHash::agrees).isPresent()
        || source.filter(SourceAnswer::agrees).isPresent();
  }

  /** Whether nothing that was compared differs. */
  public boolean proved() {
    return hash.equals(memberHash)
        && differing.isEmpty()
        && sideStateEqual
        && captured.map(CapturedHash::agrees).orElse(true)
        && source.map(answer -> answer.hash().isEmpty() || answer.agrees()).orElse(true);
  }
}
