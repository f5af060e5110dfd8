package io.lodestone.restore.member;

import com.google.common.io.Closer;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.compare.MemberScan;
import io.lodestone.compare.ScanPace;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares running members. A result is empty if a compaction came between two hashes, and the
 * comparison has to be repeated. Confined to one thread.
 */
record MemberComparison(EtcdConnection cluster) {
  /** HashKV halts a member, for about 30 ms at this size. */
  private static final long LARGEST_HASHED_BYTES = 16 << 20;

  /**
   * Returns the revision at which the voters agree, and fails with this hint if one differs. Large
   * ones are scanned, since the quorum depends on each of them while a member is down.
   */
  Optional<Long> ofServingVoters(List<Endpoint> voters, String hint)
      throws IOException, InterruptedException {
    if (voters.stream()
        .allMatch(voter -> cluster.status(voter).getDbSizeInUse() <= LARGEST_HASHED_BYTES)) {
      return ofVoters(voters, hint).map(HashKv::revision);
    }
    try (Closer connections = Closer.create()) {
      List<EtcdConnection> members = new ArrayList<>();
      for (Endpoint voter : voters) {
        EtcdConnection member = cluster.alone(voter);
        connections.register(member::close);
        members.add(member);
      }
      MemberScan.Outcome scan = MemberScan.compare(members, ScanPace.BACKGROUND);
      for (Endpoint voter : voters) {
        if (!scan.agreeing().contains(voter)) {
          throw difference(scan.agreeing().get(0), voter, scan.revision(), hint);
        }
      }
      return Optional.of(scan.revision());
    }
  }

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
          throw difference(voters.get(0), other, expected.revision(), hint);
        }
        throw e;
      }
      if (found.compactRevision() != expected.compactRevision()
          || found.revision() != expected.revision()) {
        return Optional.empty();
      }
      if (!found.equals(expected)) {
        throw difference(voters.get(0), other, expected.revision(), hint);
      }
    }
    return Optional.of(expected);
  }

  /** A learner refuses HashKV, so this downloads its snapshot into {@code file} and hashes that. */
  Optional<HashKv> ofLearner(Endpoint learner, Endpoint voter, Path file, MemberRetry retry)
      throws IOException, InterruptedException {
    // The learner knows only the tokens that were issued after the snapshot that it received.
    cluster.logIn();
    HashKv expected = hash(voter, 0);
    long index = cluster.status(voter).getRaftIndex();
    retry.until(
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
                expected.revision(),
                "the learner was not promoted; check this machine's disk, remove the learner, and rejoin again")
            .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
      }
      return Optional.of(expected);
    } finally {
      RootFiles.deleteIfExists(file);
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
      Endpoint one, Endpoint other, long revision, String hint) {
    return new CorruptDataException(
        "the members at " + one + " and " + other + " have different data at revision " + revision,
        hint);
  }
}
