package io.lodestone.client;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds the compact revision of a member without hashing its keyspace and without the root role. It
 * uses two facts: the member refuses a read below its compact revision, and it cancels a watch from
 * revision 1 with a response that has the compact revision.
 */
public final class CompactionProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final long NOTHING = -1;

  private final EtcdConnection connection;
  private final ByteString key;

  public CompactionProbe(EtcdConnection connection) {
    this(connection, EtcdConnection.UNUSED_KEY);
  }

  /**
   * @param key a key that the user may read; it need not exist
   */
  public CompactionProbe(EtcdConnection connection, ByteString key) {
    this.connection = connection;
    this.key = key;
  }

  /** True if {@code member} has compacted past {@code revision}: its compact revision is higher. */
  public boolean isCompactedPast(Endpoint member, long revision) {
    if (revision < 1) {
      return isCompactedPast(member, 1);
    }
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(key)
            .setRevision(revision)
            .setCountOnly(true)
            .setSerializable(!connection.identity().isKine())
            .build();
    try {
      connection.ask(member, KVGrpc.getRangeMethod(), request);
      return false;
    } catch (StoreException e) {
      if (e.code() == ErrorCode.COMPACTED) {
        return true;
      }
      if (e.code() == ErrorCode.FUTURE_REVISION) {
        return false;
      }
      throw e;
    }
  }

  /** The compact revision of the first reachable member; -1 if it has none. */
  public long compactRevision() throws InterruptedException {
    return compactRevision(NOTHING);
  }

  /** The same, but with a single request if it is still {@code known}. */
  public long compactRevision(long known) throws InterruptedException {
    List<Endpoint> members = connection.endpoints();
    for (int i = 0; ; i++) {
      try {
        return newerThan(members.get(i), known).orElse(known);
      } catch (UnavailableException e) {
        if (i + 1 == members.size()) {
          throw e;
        }
      }
    }
  }

  /**
   * The member's compact revision if it is higher than {@code known}. A compaction at revision 1 or
   * below, which removes nothing, is never seen.
   */
  public Optional<Long> newerThan(Endpoint member, long known) throws InterruptedException {
    if (!isCompactedPast(member, known)) {
      return Optional.empty();
    }
    try (KeyspaceWatch watch =
        KeyspaceWatch.open(connection, member, KeyRange.single(key), 1, TIMEOUT)) {
      return watch
          .poll(TIMEOUT)
          .filter(WatchResponse::getCanceled)
          .map(WatchResponse::getCompactRevision);
    }
  }
}
