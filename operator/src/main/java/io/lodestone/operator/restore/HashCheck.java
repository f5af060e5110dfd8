package io.lodestone.operator.restore;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.MemberHash;
import io.lodestone.operator.crd.EtcdRestoreStatus;
import java.util.List;
import java.util.stream.Stream;

/** The result of comparing the members that were started on restored volumes with the backup. */
enum HashCheck {
  EQUAL,
  DIFFERENT,
  /** A member has compacted the restored revision, so its hash cannot be had any more. */
  TOO_LATE;

  /** Asks every member. Fails until all of them serve. */
  static HashCheck of(ClientOptions options, EtcdRestoreStatus.ExpectedHash expected) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      cluster.expectDistinctMembers();
      List<HashCheck> all =
          cluster.endpoints().stream().map(member -> of(cluster, member, expected)).toList();
      return Stream.of(DIFFERENT, TOO_LATE).filter(all::contains).findFirst().orElse(EQUAL);
    }
  }

  private static HashCheck of(
      EtcdConnection cluster, Endpoint member, EtcdRestoreStatus.ExpectedHash expected) {
    long head = cluster.revision(member);
    if (head < expected.revision()) {
      return DIFFERENT;
    }
    // Some releases refuse their compact revision by its number, but hash it as their newest.
    boolean asNewest = head == expected.compactRevision();
    return MemberHash.ask(cluster, member, asNewest ? MemberHash.NEWEST : expected.revision())
        .filter(found -> found.compactRevision() <= expected.compactRevision())
        .filter(found -> !asNewest || found.revision() == head)
        .map(
            found ->
                expected.hashes().contains(Integer.toUnsignedLong(found.hash()))
                    ? EQUAL
                    : DIFFERENT)
        .orElse(TOO_LATE);
  }
}
