package io.lodestone.compare;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.revisions.digest.HashKv;
import java.util.Optional;

/**
 * The HashKV that one member returned. Immutable.
 *
 * @param side the member's cluster: {@code source}, {@code destination} or {@code replica}
 * @param revision the last revision that the hash covers
 * @param hash the hash, as etcdctl prints it
 * @param compactRevision the member's compact revision; -1 if it was never compacted
 */
public record MemberHash(
    String side, String member, long revision, long hash, long compactRevision) {
  /** Stands for a member's newest revision in a request. */
  public static final long NEWEST = 0;

  /** Asks one member for its hash at a revision. Empty if it has compacted that revision. */
  public static Optional<HashKv> ask(EtcdConnection cluster, Endpoint member, long revision) {
    try {
      HashKVResponse answer = cluster.hashKv(member, revision);
      return Optional.of(
          new HashKv(answer.getHash(), answer.getCompactRevision(), covered(answer, revision)));
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Reads a member's answer to a request for the revision {@code asked}. */
  static MemberHash of(String side, Endpoint member, long asked, HashKVResponse answer) {
    return new MemberHash(
        side,
        member.toString(),
        covered(answer, asked),
        Integer.toUnsignedLong(answer.getHash()),
        answer.getCompactRevision());
  }

  private static long covered(HashKVResponse answer, long asked) {
    return asked == NEWEST ? answer.getHeader().getRevision() : asked;
  }

  boolean agreesWith(MemberHash other) {
    return revision == other.revision
        && hash == other.hash
        && compactRevision == other.compactRevision;
  }
}
