package io.lodestone.peer;

import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.util.List;

/**
 * Answers what other members may ask about the learner's copy: its member list and its HashKV.
 * Thread-safe.
 */
public interface PeerQueries {

  /** All members as the copy knows them; empty while there is no copy. */
  List<Member> members();

  /** A hash, and the revision of the copy at that time. Immutable. */
  record Hashed(HashKv hash, long reached) {}

  /**
   * HashKV at {@code revision}, 0 for the newest. Fails with a {@link StoreException} if it is
   * unknown: a member treats that as no answer, but a wrong hash as a corrupt copy.
   */
  Hashed hash(long revision) throws IOException;
}
