package io.lodestone.compare;

import com.google.common.collect.Lists;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Asks every member of the source and the destination for its HashKV. A member of etcd answers no
 * writes while it computes this hash. So while clients write, the members of one cluster are asked
 * one after another. If nobody writes to either cluster, all members are asked at the same time. A
 * member that is slightly behind is asked again until it has caught up.
 */
final class MemberHashes {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long PAUSE_MILLIS = 5;

  private final Side source;
  private final Side destination;
  private final long asked;
  private final long reached;

  private MemberHashes(Side source, Side destination, long asked, long reached) {
    this.source = source;
    this.destination = destination;
    this.asked = asked;
    this.reached = reached;
  }

  /** The hashes at {@code revision}, which members may answer from memory if it is compacted. */
  static MemberHashes at(Side source, Side destination, long revision) {
    return new MemberHashes(source, destination, revision, revision);
  }

  /**
   * The hashes of each member's state once it has {@code revision}; of exactly that revision if
   * neither side is written. Always read from the members, never cached.
   */
  static MemberHashes atRest(Side source, Side destination, long revision) {
    return new MemberHashes(source, destination, MemberHash.NEWEST, revision);
  }

  /**
   * Requests all hashes, and returns those of the source's members first. Fails with the failure of
   * the first member that could not answer.
   */
  List<MemberHash> ask() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    List<MemberHash> hashes = askOnce();
    while (isCompactionUnderWay(hashes) && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      hashes = askOnce();
    }
    return hashes;
  }

  /** Whether members of one side still have different compact revisions. */
  private static boolean isCompactionUnderWay(List<MemberHash> hashes) {
    Map<String, Set<Long>> bySide =
        hashes.stream()
            .collect(
                Collectors.groupingBy(
                    MemberHash::side,
                    Collectors.mapping(MemberHash::compactRevision, Collectors.toSet())));
    return bySide.values().stream().anyMatch(revisions -> revisions.size() > 1);
  }

  private List<MemberHash> askOnce() throws InterruptedException {
    List<Callable<List<MemberHash>>> questions = new ArrayList<>();
    questions.addAll(requests(source));
    questions.addAll(requests(destination));
    ExecutorService threads =
        Executors.newFixedThreadPool(questions.size(), task -> Threads.named("migrate-hash", task));
    try {
      List<Future<List<MemberHash>>> answers = questions.stream().map(threads::submit).toList();
      List<MemberHash> hashes = new ArrayList<>();
      for (Future<List<MemberHash>> answer : answers) {
        hashes.addAll(KeyScan.await(answer));
      }
      return hashes;
    } finally {
      threads.shutdownNow();
    }
  }

  /** The requests that are made at the same time. */
  private List<Callable<List<MemberHash>>> requests(Side side) {
    List<Endpoint> members = side.members();
    return Lists.partition(members, asked == MemberHash.NEWEST ? 1 : members.size()).stream()
        .<Callable<List<MemberHash>>>map(some -> () -> ask(side, some))
        .toList();
  }

  private List<MemberHash> ask(Side side, List<Endpoint> members) throws InterruptedException {
    List<MemberHash> hashes = new ArrayList<>();
    for (Endpoint member : members) {
      hashes.add(ask(side, member));
    }
    return hashes;
  }

  /** Requests the hash of a member, again and again until the member has reached the revision. */
  private MemberHash ask(Side side, Endpoint endpoint) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        HashKVResponse answer = side.hashKv(endpoint, asked);
        long found = answer.getHeader().getRevision();
        if (found >= reached) {
          return MemberHash.of(side.name(), endpoint, asked, answer);
        }
        if (System.nanoTime() - deadline > 0) {
          throw new LodestoneException(
              endpoint + " is still at revision " + found + ", not at " + reached,
              "find out why this member of the "
                  + side.name()
                  + " lags behind the others, then try again");
        }
      } catch (StoreException e) {
        boolean behind = e.code() == ErrorCode.FUTURE_REVISION;
        if (!behind || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }
}
