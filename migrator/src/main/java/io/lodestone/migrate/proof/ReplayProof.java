package io.lodestone.migrate.proof;

import com.google.protobuf.ByteString;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.client.EtcdConnection;
import io.lodestone.revisions.RevisionRecord;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Proves that every member of a cluster has applied exactly the changes that were replayed on it,
 * with the same revisions, versions and leases. It reads no database, so its cost depends only on
 * those changes. Confined to the migration's thread.
 */
public final class ReplayProof implements AutoCloseable {
  /** Generous, since the alternative is to hash the whole database while writers wait. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final MessageDigest expected = MemberDigest.newSha256();
  private final List<MemberDigest> members;

  private ReplayProof(List<MemberDigest> members) {
    this.members = members;
  }

  /** Watches what each member applies after {@code revision}. */
  public static ReplayProof start(EtcdConnection cluster, long revision) {
    List<MemberDigest> members =
        cluster.endpoints().stream()
            .map(member -> new MemberDigest(cluster, member, revision))
            .toList();
    members.forEach(MemberDigest::start);
    return new ReplayProof(members);
  }

  /** Adds the next change as the other cluster has made it. */
  public void expect(RevisionRecord change) {
    MemberDigest.update(
        expected,
        Event.newBuilder()
            .setType(change.tombstone() ? Event.EventType.DELETE : Event.EventType.PUT)
            .setKv(change.keyValue().toBuilder().setModRevision(change.main()))
            .build());
  }

  /**
   * The last revision that all members have reported. A compaction beyond it would end the proof.
   */
  public long reached() {
    return members.stream().mapToLong(MemberDigest::reached).min().orElseThrow();
  }

  /** Ends the proof. Returns false if a member differs at {@code last}, or if that is unknown. */
  public boolean finishAt(long last) throws InterruptedException {
    Optional<ByteString> wanted = Optional.of(ByteString.copyFrom(expected.digest()));
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (MemberDigest member : members) {
      if (!member.finishAt(last, deadline).equals(wanted)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    members.forEach(MemberDigest::close);
  }
}
