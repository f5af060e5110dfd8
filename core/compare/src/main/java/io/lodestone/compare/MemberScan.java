package io.lodestone.compare;

import com.google.common.util.concurrent.Futures;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.revisions.files.BulkWork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/**
 * Compares the current keys of a cluster's members by reading them side by side. Unlike {@link
 * MemberComparison}, it halts no member, but it needs a quorum and does not see older versions of
 * keys. Holds a few MiB in memory. Confined to one thread.
 *
 * <p>One member is the reference: it is read in pages, and the others are compared with each {@link
 * KeyBatch} of its keys, at one revision. If that revision is compacted, the scan continues from
 * the same batch at a newer one. Members that differ from the reference continue as a group of
 * their own, so the reference counts no more than any other member.
 *
 * <p>A snapshot cannot replace the scan of its member. etcd finds keys through an index in memory,
 * which can be wrong while the file is right.
 */
@NullMarked
public final class MemberScan {
  private static final int MOST_ATTEMPTS_PER_BATCH = 10;

  private final List<EtcdConnection> members;
  private final ScanPace pace;

  /** The keys that have not been found equal yet. */
  private KeyRange remaining;

  /**
   * The result of a comparison. Immutable.
   *
   * @param agreeing the largest group of members with equal keys
   * @param revision each key was compared at this revision or a later one
   */
  public record Outcome(List<Endpoint> agreeing, long revision) {
    public Outcome {
      agreeing = List.copyOf(agreeing);
    }
  }

  private MemberScan(List<EtcdConnection> members, KeyRange remaining, ScanPace pace) {
    this.members = members;
    this.remaining = remaining;
    this.pace = pace;
  }

  /**
   * Fails if a member stops answering, which never counts as a difference.
   *
   * @param members each with a {@linkplain EtcdConnection#pinned pinned} connection; the caller
   *     closes them
   */
  public static Outcome compare(List<EtcdConnection> members, ScanPace pace)
      throws InterruptedException {
    MemberScan scan = new MemberScan(members, KeyRange.all(), pace);
    long revision = median(scan.revisions());
    return new Outcome(
        scan.largestGroup().stream().map(member -> member.endpoints().get(0)).toList(), revision);
  }

  private List<EtcdConnection> largestGroup() throws InterruptedException {
    List<List<EtcdConnection>> groups = members.size() > 1 ? split() : List.of(members);
    if (groups.size() == 1) {
      return members;
    }
    List<EtcdConnection> largest = List.of();
    for (List<EtcdConnection> group : groups) {
      List<EtcdConnection> equal = new MemberScan(group, remaining, pace).largestGroup();
      largest = equal.size() > largest.size() ? equal : largest;
    }
    return largest;
  }

  /** Groups the members by their first difference; returns one group if there is none. */
  private List<List<EtcdConnection>> split() throws InterruptedException {
    int attempts = 0;
    while (true) {
      List<Long> revisions = revisions();
      // If two rounds of linearizable reads are equal, no write explains different revisions.
      if (!allEqual(revisions) && revisions.equals(revisions())) {
        return groupBy(revisions);
      }
      KeyRange before = remaining;
      try {
        long revision = median(revisions);
        return splitAt(revision, members.get(revisions.indexOf(revision)));
      } catch (StoreException e) {
        attempts = remaining.equals(before) ? attempts + 1 : 0;
        if (e.code() != ErrorCode.COMPACTED || attempts == MOST_ATTEMPTS_PER_BATCH) {
          throw e;
        }
      }
    }
  }

  private List<List<EtcdConnection>> splitAt(long revision, EtcdConnection reference)
      throws InterruptedException {
    ExecutorService readers =
        Executors.newFixedThreadPool(members.size() - 1, BulkWork.threads("key-scan"));
    try (KeyScan scan = KeyScan.start(reference, remaining, revision, pace)) {
      KeyBatch next = KeyBatch.read(scan, remaining);
      while (true) {
        KeyBatch batch = next;
        List<Future<Boolean>> checks = new ArrayList<>();
        for (EtcdConnection member : members) {
          checks.add(
              member.equals(reference)
                  ? Futures.immediateFuture(true)
                  : readers.submit(() -> batch.matches(member, revision, pace)));
        }
        if (batch.rest().isPresent()) {
          next = KeyBatch.read(scan, batch.rest().get());
        }
        List<Boolean> matches = new ArrayList<>();
        for (Future<Boolean> check : checks) {
          matches.add(KeyScan.await(check));
        }
        if (matches.contains(false) || batch.rest().isEmpty()) {
          return groupBy(matches);
        }
        remaining = batch.rest().get();
      }
    } finally {
      readers.shutdownNow();
    }
  }

  private List<Long> revisions() {
    return members.stream().map(member -> member.revision()).toList();
  }

  /** A faulty minority cannot move this to a revision that the others lack or have compacted. */
  private static long median(List<Long> revisions) {
    return revisions.stream().sorted().toList().get((revisions.size() - 1) / 2);
  }

  private static boolean allEqual(List<?> answers) {
    return Collections.frequency(answers, answers.get(0)) == answers.size();
  }

  private <A> List<List<EtcdConnection>> groupBy(List<A> answers) {
    Map<A, List<EtcdConnection>> groups = new LinkedHashMap<>();
    for (int i = 0; i < members.size(); i++) {
      groups.computeIfAbsent(answers.get(i), answer -> new ArrayList<>()).add(members.get(i));
    }
    return List.copyOf(groups.values());
  }
}
