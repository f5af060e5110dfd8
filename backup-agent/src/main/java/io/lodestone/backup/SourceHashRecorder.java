package io.lodestone.backup;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.MemberFindings;
import io.lodestone.repository.notes.SourceHash;
import io.lodestone.repository.notes.SourceHashes;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the source cluster for its HashKV of a stored revision, and keeps the answer in the
 * repository. Restore drills and verification compare their own hash with it. Thread-safe.
 */
public final class SourceHashRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(SourceHashRecorder.class);

  private final EtcdConnection connection;
  private final Repository repository;
  private final Clock clock;
  private final long maxBytes;

  /**
   * The caller closes the connection and the repository.
   *
   * @param maxBytes as in {@link SourceHashPolicy}
   */
  public SourceHashRecorder(
      EtcdConnection connection, Repository repository, Clock clock, long maxBytes) {
    this.connection = connection;
    this.repository = repository;
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  /**
   * Requests the hash of {@code revision} from one member after the other, and stores the first
   * response durably. Empty if the source has compacted past the revision, if it is kine, if no
   * member has reached it yet, or if no key was alive at it: etcd's hash then depends on more than
   * the revision. Fails with {@link TooLargeToHashException} if hashing would block the member for
   * too long.
   */
  public Optional<SourceHash> attest(Lineage lineage, long revision) throws IOException {
    if (connection.isKine()) {
      return Optional.empty();
    }
    Optional<UnavailableException> unreachable = Optional.empty();
    MemberFindings members = new MemberChecks(repository.log(lineage)).read();
    for (Endpoint member : connection.endpoints()) {
      try {
        StatusResponse status = connection.status(member);
        if (members.excludes(status.getHeader().getMemberId())) {
          continue;
        }
        Optional<SourceHash> hash = ask(member, status, members, revision);
        if (hash.isPresent()) {
          new SourceHashes(repository.log(lineage)).keep(hash.get());
        }
        return hash;
      } catch (UnavailableException e) {
        unreachable = Optional.of(e);
      } catch (StoreException e) {
        if (e.code() == ErrorCode.COMPACTED) {
          LOG.atInfo()
              .addKeyValue("revision", revision)
              .log("the source compacted a revision before its hash could be read");
          return Optional.empty();
        }
        if (e.code() != ErrorCode.FUTURE_REVISION) {
          throw e;
        }
      }
    }
    if (unreachable.isPresent()) {
      throw unreachable.get();
    }
    return Optional.empty();
  }

  private Optional<SourceHash> ask(
      Endpoint member, StatusResponse status, MemberFindings members, long revision) {
    long inUse = status.getDbSizeInUse();
    if (inUse > maxBytes) {
      throw new TooLargeToHashException(member, inUse, maxBytes);
    }
    if (!connection.holdsKeys(member, revision)) {
      return Optional.empty();
    }
    HashKVResponse answer = connection.hashKv(member, revision);
    if (members.excludes(answer.getHeader().getMemberId())) {
      return Optional.empty(); // A shared endpoint has moved to a diverged member since the status.
    }
    if (answer.getCompactRevision() >= revision) {
      // As after a restore with a bump. Older members refuse such a request themselves.
      return Optional.empty();
    }
    return Optional.of(
        new SourceHash(
            revision,
            answer.getCompactRevision(),
            Integer.toUnsignedLong(answer.getHash()),
            member.toString(),
            clock.instant()));
  }
}
