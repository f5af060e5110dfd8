package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.CommonRevision;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.compare.ComparisonResult.Proof;
import io.lodestone.compare.RangeDifferences.Cursor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Compares the members of one cluster with each other. The largest group of members with equal
 * hashes is considered correct, and the others are compared with one member of this group. So the
 * result does not depend on the order in which members are named. Confined to one thread.
 *
 * <p>A hash covers a member's data up to one revision, which must be the same for all members. It
 * is the newest revision that any member had when they were first asked.
 *
 * <p>A faulty member may have made more or fewer revisions than the others out of the same writes.
 * The comparison finds such a member too. If clients go on writing, it gives the next write another
 * revision number than the others do, so its hash differs. If nobody writes, its newest revision
 * differs.
 */
public final class MemberComparison {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long PAUSE_MILLIS = 50;

  private static final int MOST_KEYS = 20;

  private final List<EtcdConnection> members;
  private final Optional<Path> workDirectory;

  /**
   * @param members at least two, each with a {@linkplain EtcdConnection#pinned pinned} connection;
   *     the caller closes them
   * @param workDirectory an existing folder, with free space for four databases. If present,
   *     snapshots name the keys that differ in any version, which takes about 50 MiB of heap. If
   *     empty, range requests name those whose current version differs
   */
  public MemberComparison(List<EtcdConnection> members, Optional<Path> workDirectory) {
    this.members = List.copyOf(members);
    this.workDirectory = workDirectory;
  }

  /**
   * The outcome. Immutable.
   *
   * @param reference the member that the others were compared with
   * @param others the result for each, in the order in which they were named
   * @param quorum whether the members could say what the cluster's newest revision is; without it,
   *     a member that only lags behind the others counts as equal
   */
  public record Outcome(
      Endpoint reference, Map<Endpoint, ComparisonResult> others, boolean quorum) {
    public Outcome {
      others = Collections.unmodifiableMap(new LinkedHashMap<>(others));
    }
  }

  /** The hash that a member returned. */
  private record Answer(EtcdConnection member, long memberId, MemberHash hash) {
    Endpoint endpoint() {
      return member.endpoints().get(0);
    }
  }

  /** Compares all members. Each one reads its complete database, one after the other. */
  public Outcome compare() throws IOException, InterruptedException {
    boolean quorum = hasQuorum();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      CommonRevision common = quorum ? CommonRevision.of(newest()) : applied();
      try {
        List<Answer> answers = ask(common);
        if (isSettled(common, answers) || System.nanoTime() - deadline > 0) {
          return outcome(answers, common, quorum);
        }
      } catch (StoreException e) {
        boolean compacted = e.code() == ErrorCode.COMPACTED;
        if (!compacted || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /** Whether the members have a quorum. Waits a while, since they may just be electing a leader. */
  private boolean hasQuorum() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    boolean answered = isAnswered();
    while (!answered && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      answered = isAnswered();
    }
    return answered;
  }

  private boolean isAnswered() {
    try {
      for (LongSupplier member : newest()) {
        long unused = member.getAsLong();
      }
      return true;
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e)) {
        throw e;
      }
      return false;
    }
  }

  private List<LongSupplier> newest() {
    return members.stream()
        .<LongSupplier>map(member -> () -> member.revision(member.endpoints().get(0)))
        .toList();
  }

  /**
   * The revision of each member, without asking the others. Members that have applied the same
   * entries but are at different revisions are apart. A member that is just applying entries does
   * not count for that.
   */
  private CommonRevision applied() {
    List<Long> revisions = new ArrayList<>();
    Map<Long, Long> revisionAtIndex = new HashMap<>();
    boolean apart = false;
    for (EtcdConnection member : members) {
      StatusResponse before = member.status(member.endpoints().get(0));
      StatusResponse status = member.status(member.endpoints().get(0));
      long revision = status.getHeader().getRevision();
      revisions.add(revision);
      if (before.getRaftAppliedIndex() == status.getRaftAppliedIndex()) {
        long index = status.getRaftAppliedIndex();
        apart |= revisionAtIndex.getOrDefault(index, revision) != revision;
        revisionAtIndex.put(index, revision);
      }
    }
    long lowest = Collections.min(revisions);
    boolean quiet = apart || lowest == Collections.max(revisions);
    return new CommonRevision(lowest, revisions, apart, quiet);
  }

  /**
   * Requests the members' hashes. If nobody writes, names no revision: for a revision at which it
   * was compacted, a member may return a hash from memory.
   */
  private List<Answer> ask(CommonRevision common) {
    long asked = common.quiet() ? MemberHash.NEWEST : common.revision();
    List<Answer> answers = new ArrayList<>();
    for (EtcdConnection member : members) {
      Endpoint endpoint = member.endpoints().get(0);
      HashKVResponse answer = member.hashKv(endpoint, asked);
      answers.add(
          new Answer(
              member,
              answer.getHeader().getMemberId(),
              MemberHash.of(Side.SOURCE, endpoint, asked, answer)));
    }
    return answers;
  }

  /** Whether no write has spoilt the comparison, and all members have the same compact revision. */
  private static boolean isSettled(CommonRevision common, List<Answer> answers) {
    List<Long> hashed = answers.stream().map(answer -> answer.hash().revision()).toList();
    return (!common.quiet() || hashed.equals(common.reached()))
        && answers.stream().map(answer -> answer.hash().compactRevision()).distinct().count() == 1;
  }

  private Outcome outcome(List<Answer> answers, CommonRevision common, boolean quorum)
      throws IOException, InterruptedException {
    Answer reference = reference(answers);
    Map<Endpoint, ComparisonResult> others = new LinkedHashMap<>();
    for (Answer answer : answers) {
      if (!answer.equals(reference)) {
        others.put(
            answer.endpoint(),
            answer.hash().agreesWith(reference.hash())
                ? result(Proof.HASH_KV, answer, List.of(), List.of())
                : differing(reference, answer, common, quorum));
      }
    }
    return new Outcome(reference.endpoint(), others, quorum);
  }

  /** A member of the largest group with equal hashes. */
  private static Answer reference(List<Answer> answers) {
    return answers.stream()
        .min(
            Comparator.comparingLong((Answer answer) -> -agreeing(answer, answers))
                .thenComparing(answer -> answer.endpoint().toString()))
        .orElseThrow();
  }

  private static long agreeing(Answer answer, List<Answer> answers) {
    return answers.stream().filter(other -> other.hash().agreesWith(answer.hash())).count();
  }

  private ComparisonResult differing(
      Answer reference, Answer answer, CommonRevision common, boolean quorum)
      throws IOException, InterruptedException {
    List<String> besides = new ArrayList<>();
    long right = reference.hash().revision();
    long revision = answer.hash().revision();
    if (common.apart() && right != revision) {
      besides.add("it is at revision " + revision + ", the other at " + right);
    }
    if (!quorum) {
      besides.add("by their hashes; the keys can be listed once the cluster has a quorum");
      return result(Proof.HASH_KV, answer, List.of(), besides);
    }
    if (workDirectory.isEmpty()) {
      return differingByRanges(reference, answer, besides);
    }
    try (MemberSnapshotFile ours = copy(reference);
        MemberSnapshotFile theirs = copy(answer)) {
      long until =
          common.apart()
              ? Math.max(ours.revision(), theirs.revision())
              : Math.min(ours.revision(), theirs.revision());
      List<ByteString> keys = ours.differing(theirs, until, MOST_KEYS);
      return result(Proof.DIGEST, answer, keys, besides);
    }
  }

  private static ComparisonResult differingByRanges(
      Answer reference, Answer answer, List<String> besides) {
    // Hashes of other revisions, or after other compactions, differ even if the data are the same.
    boolean hashesProveIt =
        reference.hash().revision() == answer.hash().revision()
            && reference.hash().compactRevision() == answer.hash().compactRevision();
    List<String> all = new ArrayList<>(besides);
    long revision = Math.min(reference.hash().revision(), answer.hash().revision());
    boolean apart = !besides.isEmpty();
    try {
      List<ByteString> keys =
          RangeDifferences.keys(
              new Cursor(reference.member(), apart ? reference.hash().revision() : revision),
              new Cursor(answer.member(), apart ? answer.hash().revision() : revision),
              MOST_KEYS);
      if (keys.isEmpty() && hashesProveIt) {
        all.add("by their hashes, but not in the current version of any key");
      }
      return result(Proof.RANGE, answer, keys, all);
    } catch (LodestoneException e) {
      if (!hashesProveIt && !apart) {
        throw e;
      }
      all.add("by their hashes; the keys could not be read: " + e.getMessage());
      return result(Proof.HASH_KV, answer, List.of(), all);
    }
  }

  private MemberSnapshotFile copy(Answer answer) throws IOException, InterruptedException {
    return MemberSnapshotFile.of(
        answer.member(),
        answer.endpoint(),
        answer.memberId(),
        answer.hash().revision(),
        workDirectory.orElseThrow());
  }

  private static ComparisonResult result(
      Proof proof, Answer answer, List<ByteString> keys, List<String> besides) {
    MemberHash hash = answer.hash();
    return new ComparisonResult(
        proof, hash.revision(), hash.compactRevision(), List.of(hash), keys, besides);
  }
}
