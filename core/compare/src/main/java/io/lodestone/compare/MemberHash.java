package io.lodestone.compare;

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
  boolean agreesWith(MemberHash other) {
    return revision == other.revision
        && hash == other.hash
        && compactRevision == other.compactRevision;
  }
}
