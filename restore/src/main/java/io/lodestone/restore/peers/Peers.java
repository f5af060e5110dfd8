package io.lodestone.restore.peers;

import io.lodestone.repository.notes.MemberList;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Asks members about themselves, from one machine. A member that does not respond is left out. */
public interface Peers {
  /** Two elections, with etcd's default timeout. */
  Duration ELECTION = Duration.ofSeconds(4);

  /**
   * Asks all members at once. The result also has other members that answer at a shared URL: see
   * {@link PeerStatus#isFromOtherThan}.
   */
  List<PeerStatus> probe(List<MemberList.Entry> members) throws IOException, InterruptedException;

  /**
   * Asks this machine's member. It counts as running if its port is open, even if it does not
   * answer.
   */
  Optional<PeerStatus> askOwnMember();

  /** Asks the member at a client URL. */
  Optional<PeerStatus> askClientPort(String url);

  /** Whether there is a user, or a certificate with root's name, to ask with. Asks nobody. */
  default boolean mayLogInAsRoot() {
    return true;
  }
}
