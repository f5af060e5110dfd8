package io.lodestone.migrate.cluster;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.compare.KeyPages;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/** Finds out whether one cluster has continued from the other's data. Changes nothing. */
public record SharedHistory(EtcdConnection source, EtcdConnection destination) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * Whether both are known to have had the same data at {@code revision}, which is the newest of
   * one of them.
   */
  public boolean reaches(long revision) throws InterruptedException {
    Optional<HashKVResponse> ours = hash(source, revision);
    Optional<HashKVResponse> theirs = hash(destination, revision);
    if (ours.isPresent()
        && theirs.isPresent()
        && ours.get().getCompactRevision() == theirs.get().getCompactRevision()
        && ours.get().getCompactRevision() < revision) {
      return ours.get().getHash() == theirs.get().getHash();
    }
    return source.revision() > revision
        ? hasOlderKeysOf(destination, source, revision)
        : hasOlderKeysOf(source, destination, revision);
  }

  private static Optional<HashKVResponse> hash(EtcdConnection cluster, long revision) {
    try {
      return Optional.of(
          cluster.read(
              MaintenanceGrpc.getHashKVMethod(),
              HashKVRequest.newBuilder().setRevision(revision).build()));
    } catch (LodestoneException e) {
      return Optional.empty(); // It is compacted or too slow, so the keys decide.
    }
  }

  /**
   * Whether {@code ahead} has keys from up to {@code revision}, and {@code behind} has them all.
   */
  private static boolean hasOlderKeysOf(EtcdConnection behind, EtcdConnection ahead, long revision)
      throws InterruptedException {
    RetryingCalls calls = new RetryingCalls(TIMEOUT);
    KeyPages older = KeyPages.moving(behind, calls, KeyRange.all());
    KeyPages newer = KeyPages.moving(ahead, calls, KeyRange.all());
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    boolean found = false;
    Optional<KeyValue> there = older.next();
    for (Optional<KeyValue> key = newer.next(); key.isPresent(); key = newer.next()) {
      if (key.get().getModRevision() <= revision) {
        while (there.isPresent() && order.compare(there.get().getKey(), key.get().getKey()) < 0) {
          there = older.next();
        }
        if (!there.equals(key)) {
          return false;
        }
        found = true;
      }
    }
    return found;
  }
}
