package io.lodestone.client;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The keys of a running cluster whose lease does not exist. etcd never deletes them.
 *
 * @param count how many were found
 * @param first up to {@value #MAX_LISTED} of them, in order
 * @param complete false if the time ran out before all keys were read
 */
@NullMarked
public record KeysWithoutLease(long count, List<ByteString> first, boolean complete) {
  private static final int MAX_LISTED = 10_000;
  private static final long NEWEST = 0;

  public KeysWithoutLease {
    first = List.copyOf(first);
  }

  /** Reads the keys of a range in pages, while clients may write. */
  public static KeysWithoutLease find(EtcdConnection cluster, KeyRange range, Duration budget)
      throws InterruptedException {
    long deadline = System.nanoTime() + budget.toNanos();
    Set<LeaseId> leases = cluster.leases();
    PagedRange pages = new PagedRange(cluster, range, returnsLeasesWithoutValues(cluster));
    List<ByteString> first = new ArrayList<>();
    long count = 0;
    while (pages.hasNext()) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the search for keys without a lease was interrupted");
      }
      for (KeyValue key : pages.next(NEWEST).getKvsList()) {
        if (System.nanoTime() - deadline > 0) {
          return new KeysWithoutLease(count, first, false);
        }
        if (key.getLease() != 0
            && !leases.contains(new LeaseId(key.getLease()))
            && isConfirmed(cluster, key)
            && count++ < MAX_LISTED) {
          first.add(key.getKey());
        }
      }
    }
    return new KeysWithoutLease(count, first, true);
  }

  /** Newer releases may answer a keys-only read from their index, which has no leases. */
  private static boolean returnsLeasesWithoutValues(EtcdConnection cluster) {
    return cluster.anyStatus().status().getVersion().matches("3\\.[0-6]\\..*");
  }

  /**
   * Rules out a lease that was granted during the scan, and one that has just taken its key along.
   */
  private static boolean isConfirmed(EtcdConnection cluster, KeyValue key) {
    LeaseTimeToLiveRequest lease =
        LeaseTimeToLiveRequest.newBuilder().setID(key.getLease()).build();
    RangeRequest again = RangeRequest.newBuilder().setKey(key.getKey()).setKeysOnly(true).build();
    return cluster.read(LeaseGrpc.getLeaseTimeToLiveMethod(), lease).getGrantedTTL() == 0
        && cluster.read(KVGrpc.getRangeMethod(), again).getKvsList().stream()
            .anyMatch(now -> now.getModRevision() == key.getModRevision());
  }
}
