package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.restore.TransferReport;
import io.lodestone.revisions.digest.HashKv;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
 * @param violations the broken rules of leases, members and revisions, and what stock etcd found
 *     wrong
 * @param etcdVersion the stock etcd that ran on the result, if any
 * @param sourceKeysEqual whether the running source's keys were read, and equal the restored ones
 */
public record DrillReport(
    TransferReport transfer,
    HashKv hash,
    HashKv memberHash,
    List<ByteString> differing,
    boolean sideStateEqual,
    Optional<CapturedHash> captured,
    Optional<SourceAnswer> source,
    List<String> violations,
    Optional<String> etcdVersion,
    boolean sourceKeysEqual) {
  public DrillReport {
    differing = List.copyOf(differing);
    violations = List.copyOf(violations);
  }

  DrillReport withViolations(List<String> more) {
    return new DrillReport(
        transfer,
        hash,
        memberHash,
        differing,
        sideStateEqual,
        captured,
        source,
        Stream.concat(violations.stream(), more.stream()).toList(),
        etcdVersion,
        sourceKeysEqual);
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

  /** Whether the restored data has the source's keys or its hash, captured or requested now. */
  public boolean agreesWithSource() {
    return sourceKeysEqual
        || captured.filter(CapturedHash::agrees).isPresent()
        || source.filter(SourceAnswer::agrees).isPresent();
  }

  /** Whether the restored data equals the source's at {@code revision} or a later one. */
  boolean agreesWithSourceSince(long revision) {
    boolean live = sourceKeysEqual || source.filter(SourceAnswer::agrees).isPresent();
    return (live && transfer.revision() >= revision)
        || captured.filter(one -> one.agrees() && one.hash().revision() >= revision).isPresent();
  }

  /** The newest revision at which a hash of the source differs; empty if none does. */
  Optional<Long> revisionOfDifferentHash() {
    return source
        .filter(answer -> answer.hash().isPresent() && !answer.agrees())
        .map(answer -> transfer.revision())
        .or(() -> captured.filter(one -> !one.agrees()).map(one -> one.hash().revision()));
  }

  /** Whether nothing that was compared differs, and no rule is broken. */
  public boolean proved() {
    return hash.equals(memberHash)
        && differing.isEmpty()
        && sideStateEqual
        && violations.isEmpty()
        && captured.map(CapturedHash::agrees).orElse(true)
        && source.map(answer -> answer.hash().isEmpty() || answer.agrees()).orElse(true);
  }
}
