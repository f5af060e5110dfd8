package io.lodestone.migrate.follow;

import com.google.common.base.Throwables;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Lengthens a cluster's Raft log through its API, by listing its alarms. That request goes through
 * the log, changes nothing, and is accepted behind every fence. Thread-safe.
 */
final class HarmlessProposals {
  /** Concurrent proposals share a sync of the log. */
  private static final int SENDERS = 64;

  private static final int BATCH = 1_024;
  private static final long BATCH_SECONDS = 2;

  private HarmlessProposals() {}

  /**
   * Appends up to {@code wanted} entries, and returns how many. Takes two seconds at most. Fails as
   * its first failed request.
   */
  static long send(EtcdConnection cluster, long wanted) throws InterruptedException {
    Callable<List<AlarmMember>> proposal = () -> cluster.alarms();
    ExecutorService senders =
        Executors.newFixedThreadPool(SENDERS, Threads.numberedDaemons("migrate-raft-index"));
    try {
      return countAnswered(
          senders.invokeAll(
              Collections.nCopies((int) Math.min(wanted, BATCH), proposal),
              BATCH_SECONDS,
              TimeUnit.SECONDS));
    } finally {
      senders.shutdownNow();
    }
  }

  private static long countAnswered(List<Future<List<AlarmMember>>> proposals)
      throws InterruptedException {
    long answered = 0;
    for (Future<List<AlarmMember>> proposal : proposals) {
      try {
        if (!proposal.isCancelled()) {
          List<AlarmMember> unused = proposal.get();
          answered++;
        }
      } catch (ExecutionException e) {
        Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
        throw new IllegalStateException("could not list the alarms", e);
      }
    }
    return answered;
  }
}
