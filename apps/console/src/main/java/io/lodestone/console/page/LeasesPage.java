package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.console.monitor.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One page of a cluster's leases, by id. etcd does not know who holds a lease; its keys tell.
 *
 * @param next the {@code from} of the next page
 */
public record LeasesPage(long total, List<Lease> leases, Optional<Long> next) {
  private static final int PAGE = 25;
  private static final int SHOWN_KEYS = 5;
  private static final int LARGEST_ANSWER_BYTES = 1 << 20;

  /**
   * One lease.
   *
   * @param id in hex, as etcdctl has it
   * @param keyCount empty if the keys are too many to list
   * @param keys the first of them
   */
  public record Lease(
      String id,
      long grantedSeconds,
      long remainingSeconds,
      Optional<Integer> keyCount,
      List<ByteString> keys) {}

  public static LeasesPage load(ConsoleRequest request) {
    Cluster cluster = request.cluster();
    long from = request.parameters().number("from").orElse(0L);
    Set<LeaseId> all = cluster.connection().leases();
    List<Lease> leases =
        all.stream()
            .map(LeaseId::value)
            .sorted()
            .skip(from)
            .limit(PAGE)
            .flatMap(id -> lease(cluster, id).stream())
            .toList();
    return new LeasesPage(
        all.size(), leases, Optional.of(from + PAGE).filter(next -> next > 0 && next < all.size()));
  }

  /** Empty if the lease has ended meanwhile. */
  private static Optional<Lease> lease(Cluster cluster, long id) {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
    Optional<LeaseTimeToLiveResponse> withKeys =
        cluster
            .connection()
            .readAtMost(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                request.toBuilder().setKeys(true).build(),
                LARGEST_ANSWER_BYTES);
    LeaseTimeToLiveResponse answer =
        withKeys.orElseGet(
            () -> cluster.connection().read(LeaseGrpc.getLeaseTimeToLiveMethod(), request));
    List<ByteString> keys =
        answer.getKeysList().stream()
            .sorted(ByteString.unsignedLexicographicalComparator())
            .limit(SHOWN_KEYS)
            .toList();
    return Optional.of(
            new Lease(
                Long.toHexString(id),
                answer.getGrantedTTL(),
                answer.getTTL(),
                withKeys.map(LeaseTimeToLiveResponse::getKeysCount),
                keys))
        .filter(lease -> lease.remainingSeconds() >= 0);
  }
}
