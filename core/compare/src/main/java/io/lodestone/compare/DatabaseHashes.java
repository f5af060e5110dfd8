package io.lodestone.compare;

import com.google.common.collect.Iterables;
import io.lodestone.api.etcdserverpb.HashRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/**
 * Proves that members have equal databases by {@code Maintenance.Hash}, the checksum that a member
 * computes over all rows of its file. It reads them as for a snapshot, so unlike HashKV it halts no
 * writes, and unlike a {@link MemberScan} it sends no data. Stateless.
 *
 * <p>The request names no revision. All members are asked at the same moment, but a write may still
 * fall between them. So equal hashes prove equal data, while different ones prove nothing. The hash
 * does not cover a member's index in memory.
 */
@NullMarked
public final class DatabaseHashes {
  /** One hash costs etcd about a fiftieth of a scan. */
  private static final int ATTEMPTS = 20;

  /** No attempt begins after this time, since slow hashes are too dear to repeat. */
  private static final Duration RETRY_TIME = Duration.ofSeconds(5);

  /** Allows for a database of 8 GiB that has to be read from a slow disk. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private DatabaseHashes() {}

  /**
   * Returns a revision up to which all members have the same data; empty if that is not proved. It
   * is at least the cluster's revision when this is called.
   *
   * @param members each with a {@linkplain EtcdConnection#pinned pinned} connection; the caller
   *     closes them
   */
  public static OptionalLong agreedRevision(List<EtcdConnection> members)
      throws InterruptedException {
    // After these linearizable reads, each member has applied all earlier writes.
    List<Long> first = revisions(members);
    ExecutorService callers =
        Executors.newFixedThreadPool(members.size(), Threads.daemons("database-hash"));
    try {
      List<EtcdConnection> unmatched = members;
      List<Long> before = first;
      long deadline = System.nanoTime() + RETRY_TIME.toNanos();
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        unmatched = oneForEachHash(unmatched, callers);
        List<Long> after = revisions(members);
        // Without a write in between, the members are really apart, or another attempt is futile.
        boolean quiet = after.equals(before);
        if (unmatched.size() == 1 && (!quiet || after.stream().distinct().count() == 1)) {
          return OptionalLong.of(Collections.min(first));
        }
        if (quiet || System.nanoTime() - deadline > 0) {
          break;
        }
        before = after;
      }
      return OptionalLong.empty();
    } finally {
      callers.shutdownNow();
    }
  }

  /** Members that have agreed once need only one of them in the next attempt. */
  private static List<EtcdConnection> oneForEachHash(
      List<EtcdConnection> members, ExecutorService callers) throws InterruptedException {
    List<Future<Integer>> hashes = new ArrayList<>();
    members.forEach(member -> hashes.add(callers.submit(() -> hash(member))));
    Map<Integer, EtcdConnection> byHash = new HashMap<>();
    for (int i = 0; i < members.size(); i++) {
      byHash.putIfAbsent(KeyScan.await(hashes.get(i)), members.get(i));
    }
    return List.copyOf(byHash.values());
  }

  private static int hash(EtcdConnection member) {
    return member
        .ask(
            Iterables.getOnlyElement(member.endpoints()),
            MaintenanceGrpc.getHashMethod(),
            HashRequest.getDefaultInstance(),
            TIMEOUT)
        .getHash();
  }

  private static List<Long> revisions(List<EtcdConnection> members) {
    return members.stream().map(member -> member.revision()).toList();
  }
}
