package io.lodestone.restore.recover;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Compares running members by HashKV. A result is empty if a compaction came between two hashes,
 * and the comparison has to be repeated. Confined to one thread.
 */
record MemberComparison(EtcdConnection cluster) {
  /** Returns the hash that these voters share. Fails with this hint if one differs. */
  Optional<HashKv> ofVoters(List<Endpoint> voters, String hint) {
    HashKv expected = hash(voters.get(0), 0);
    for (Endpoint other : voters.subList(1, voters.size())) {
      HashKv found;
      try {
        // etcd refuses to hash its compact revision by number, even if that is the newest one.
        found =
            hash(
                other, expected.revision() == expected.compactRevision() ? 0 : expected.revision());
      } catch (StoreException e) {
        if (e.code() == ErrorCode.COMPACTED) {
          return Optional.empty();
        }
        if (e.code() == ErrorCode.FUTURE_REVISION) {
          throw difference(voters.get(0), other, expected, hint);
        }
        throw e;
      }
      if (found.compactRevision() != expected.compactRevision()
          || found.revision() != expected.revision()) {
        return Optional.empty();
      }
      if (!found.equals(expected)) {
        throw difference(voters.get(0), other, expected, hint);
      }
    }
    return Optional.of(expected);
  }

  /** A learner refuses HashKV, so this downloads its snapshot into {@code file} and hashes that. */
  Optional<HashKv> ofLearner(Endpoint learner, Endpoint voter, Path file, MemberChanges changes)
      throws IOException, InterruptedException {
    // The learner knows only the tokens that were issued after the snapshot that it received.
    cluster.logIn();
    HashKv expected = hash(voter, 0);
    long index = cluster.status(voter).getRaftIndex();
    changes.retry(
        "catching up",
        () ->
            Optional.of(cluster.status(learner))
                .filter(status -> status.getRaftAppliedIndex() >= index));
    cluster.downloadSnapshot(learner, file);
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      if (database.compaction().scheduled() > Math.max(0, expected.compactRevision())) {
        return Optional.empty();
      }
      if (!HashKv.like(expected, database.rows()).equals(expected)) {
        throw difference(
                voter,
                learner,
                expected,
                "the learner was not promoted; check this machine's disk, remove the learner, and rejoin again")
            .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
      }
      return Optional.of(expected);
    } finally {
      Files.delete(file);
    }
  }

  /** The linearizable read makes the member apply all that is committed. */
  private HashKv hash(Endpoint member, long revision) {
    long unused = cluster.revision(member);
    HashKVResponse answer = cluster.hashKv(member, revision);
    return new HashKv(
        answer.getHash(),
        answer.getCompactRevision(),
        revision == 0 ? answer.getHeader().getRevision() : revision);
  }

  private static CorruptDataException difference(
      Endpoint one, Endpoint other, HashKv hash, String hint) {
    return new CorruptDataException(
        "the members at "
            + one
            + " and "
            + other
            + " have different data at revision "
            + hash.revision(),
        hint);
  }
}
