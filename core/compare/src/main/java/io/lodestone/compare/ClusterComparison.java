package io.lodestone.compare;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.client.CommonRevision;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.compare.ComparisonResult.Proof;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Compares two running clusters, or a replica and its source, at one revision. Each member reads
 * its whole database for a hash. If the hashes do not show that the clusters are equal, a snapshot
 * of each cluster is compared. Confined to one thread.
 */
public final class ClusterComparison {
  private static final int MOST_KEYS = 20;
  private static final int ATTEMPTS = 5;

  private final Side source;
  private final Side destination;
  private final Path workDirectory;

  /**
   * @param source all of its endpoints are compared, and all of the destination's; the caller
   *     closes both connections
   * @param workDirectory an existing folder, with free space for both databases twice
   */
  public ClusterComparison(EtcdConnection source, EtcdConnection destination, Path workDirectory) {
    this(Side.of(Side.SOURCE, source), Side.of(Side.DESTINATION, destination), workDirectory);
  }

  private ClusterComparison(Side source, Side destination, Path workDirectory) {
    this.source = source;
    this.destination = destination;
    this.workDirectory = workDirectory;
  }

  /** Returns a comparison of two members of one cluster, which may be learners. */
  public static ClusterComparison ofMembers(
      EtcdConnection cluster, Endpoint one, Endpoint other, Path workDirectory) {
    return new ClusterComparison(
        new Side(Side.SOURCE, cluster, List.of(one)),
        new Side(Side.DESTINATION, cluster, List.of(other)),
        workDirectory);
  }

  /**
   * Returns a comparison of the first endpoint of {@code replica} with the endpoints of {@code
   * source} that answer now. The parameters are otherwise those of the constructor.
   *
   * @throws LodestoneException if the replica follows another cluster
   */
  public static ClusterComparison ofReplica(
      EtcdConnection source, EtcdConnection replica, Path workDirectory) {
    if (!source.clusterId().equals(replica.clusterId())) {
      throw new LodestoneException(
              "the replica belongs to cluster "
                  + replica.clusterId()
                  + ", but the endpoints belong to cluster "
                  + source.clusterId(),
              "compare the replica with its own source")
          .remediedBy(ComparisonRemedy.NAME_OWN_SOURCE);
    }
    return new ClusterComparison(
        Side.of(Side.SOURCE, source).reachable(),
        new Side(Side.REPLICA, replica, replica.endpoints().subList(0, 1)),
        workDirectory);
  }

  /**
   * Compares the keyspaces at the newest revision that all members have, while clients may be
   * writing and compacting. A member that is stuck at an earlier revision differs. Tries again if a
   * compaction interferes, since that reaches one side a moment before the other.
   */
  public ComparisonResult newestKeys() throws IOException, InterruptedException {
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      Optional<ComparisonResult> result = keysUnlessCompacting(commonRevision());
      if (result.isPresent()) {
        return result.get();
      }
      TimeUnit.SECONDS.sleep(1);
    }
    return keysAt(commonRevision());
  }

  private Optional<ComparisonResult> keysUnlessCompacting(CommonRevision common)
      throws IOException, InterruptedException {
    if (common.apart()) {
      return Optional.of(keysAt(common));
    }
    long revision = common.revision();
    try {
      return source.compactRevision() == revision && destination.compactRevision() == revision
          ? Optional.of(keysAt(revision))
          : keysIfComparableAt(revision);
    } catch (LodestoneException e) {
      if (compactRevision() > revision) {
        return Optional.empty(); // a compaction has overtaken the snapshots
      }
      throw e;
    }
  }

  /**
   * Compares the keyspaces, while clients may be writing.
   *
   * @param revision a revision that both sides have, and neither has compacted
   */
  public ComparisonResult keysAt(long revision) throws IOException, InterruptedException {
    if (compactRevision() != revision) {
      return result(revision, MemberHashes.at(source, destination, revision).ask());
    }
    List<MemberHash> hashes = MemberHashes.atRest(source, destination, revision).ask();
    return hashes.stream().allMatch(hash -> hash.revision() == revision)
        ? result(revision, hashes)
        : byDigest(revision, revision, hashes.stream().filter(firstOfItsSide()).toList());
  }

  private ComparisonResult keysAt(CommonRevision common) throws IOException, InterruptedException {
    return common.apart() ? keysAtRest(common.revision()) : keysAt(common.revision());
  }

  /**
   * Compares everything at the newest revision that all members of both sides have. A member that
   * is stuck at an earlier revision differs, and the keys that it lacks are named.
   */
  public ComparisonResult everything() throws IOException, InterruptedException {
    if (source.cluster().isKine()) {
      return currentKeysAt(Math.min(source.cluster().revision(), destination.cluster().revision()));
    }
    return keysAt(commonRevision()).with(nonKeyDifferences());
  }

  private CommonRevision commonRevision() throws InterruptedException {
    List<LongSupplier> members = new ArrayList<>();
    for (Side side : List.of(source, destination)) {
      side.members().forEach(member -> members.add(() -> side.cluster().revision(member)));
    }
    return CommonRevision.of(members);
  }

  /**
   * Compares the keyspaces at one revision by hashes: empty if {@code revision} is compacted, or
   * becomes so meanwhile. If hashes differ although both sides have the same compact revision, keys
   * are compared.
   */
  public Optional<ComparisonResult> keysIfComparableAt(long revision)
      throws IOException, InterruptedException {
    if (compactRevision() >= revision) {
      return Optional.empty();
    }
    try {
      List<MemberHash> hashes = MemberHashes.at(source, destination, revision).ask();
      long compacted = hashes.get(0).compactRevision();
      return hashes.stream().allMatch(hash -> hash.compactRevision() == compacted)
          ? Optional.of(result(revision, hashes))
          : Optional.empty();
    } catch (StoreException e) {
      if (e.code() == ErrorCode.COMPACTED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Compares the keyspaces by a snapshot of every member, so that none stops answering. Needs the
   * disk space of two snapshots. Empty if two members have no uncompacted revision in common.
   *
   * @param least a revision that every member has or soon will; all up to it is compared
   * @param most later revisions are not compared
   */
  public Optional<ComparisonResult> keysWithoutHalting(long least, long most)
      throws IOException, InterruptedException {
    return new SnapshotChain(least, most, workDirectory)
        .compare(List.of(source, destination), MOST_KEYS);
  }

  /** Compares the keyspaces of two clusters whose last revision is {@code revision}. */
  public ComparisonResult keysAtRest(long revision) throws IOException, InterruptedException {
    if (source.cluster().isKine()) {
      return currentKeysAt(revision);
    }
    return result(revision, MemberHashes.atRest(source, destination, revision).ask());
  }

  /** Compares every member of the destination key by key with a source that has no hashes. */
  private ComparisonResult currentKeysAt(long revision) {
    NavigableSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    for (Endpoint endpoint : destination.members()) {
      try (EtcdConnection member =
          destination.cluster().pinned(endpoint, destination.memberId(endpoint))) {
        keys.addAll(
            RangeDifferences.keys(
                new RangeDifferences.Cursor(source.cluster(), revision),
                new RangeDifferences.Cursor(member, revision),
                MOST_KEYS));
      }
    }
    return new ComparisonResult(
        Proof.RANGE, revision, -1, List.of(), keys.stream().limit(MOST_KEYS).toList(), List.of());
  }

  private ComparisonResult result(long revision, List<MemberHash> hashes)
      throws IOException, InterruptedException {
    MemberHash first = hashes.get(0);
    return hashes.stream().allMatch(first::agreesWith)
        ? new ComparisonResult(
            Proof.HASH_KV, revision, first.compactRevision(), hashes, List.of(), List.of())
        : byDigest(revision, newest(hashes), oneOfEach(hashes)).of(hashes);
  }

  /**
   * Compares the keyspaces at {@code revision}, and also leases with their TTLs, users and roles.
   */
  public ComparisonResult everythingAt(long revision) throws IOException, InterruptedException {
    if (source.cluster().isKine()) {
      return currentKeysAt(revision);
    }
    ComparisonResult keys = keysAt(revision);
    return keys.with(nonKeyDifferences());
  }

  private List<String> nonKeyDifferences() throws InterruptedException {
    List<String> besides =
        new ArrayList<>(new LeaseComparison(source.cluster(), destination.cluster()).differences());
    besides.addAll(users());
    return besides;
  }

  /** Users and roles that are not the same on both sides; passwords cannot be seen. */
  public List<String> users() {
    return new UserComparison(source.cluster(), destination.cluster()).differences();
  }

  /** The higher compact revision of both sides, -1 for none. */
  private long compactRevision() throws InterruptedException {
    return Math.max(source.compactRevision(), destination.compactRevision());
  }

  private static Predicate<MemberHash> firstOfItsSide() {
    Set<String> sides = new HashSet<>();
    return member -> sides.add(member.side());
  }

  /** The first member of each group with equal hashes. */
  private static List<MemberHash> oneOfEach(List<MemberHash> hashes) {
    List<MemberHash> distinct = new ArrayList<>();
    for (MemberHash hash : hashes) {
      if (distinct.stream().noneMatch(hash::agreesWith)) {
        distinct.add(hash);
      }
    }
    return distinct;
  }

  private static long newest(List<MemberHash> hashes) {
    return hashes.stream().mapToLong(MemberHash::revision).max().orElseThrow();
  }

  /**
   * Compares the first of {@code members} with each of the others.
   *
   * @param revision a revision that all members have
   * @param until the last revision that counts; if it is later than {@code revision}, all members
   *     must have the same newest revision
   */
  private ComparisonResult byDigest(long revision, long until, List<MemberHash> members)
      throws IOException, InterruptedException {
    NavigableSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
    List<String> unlike = new ArrayList<>();
    long compacted = -1;
    MemberHash first = members.get(0);
    try (MemberSnapshotFile reference = copy(first, revision)) {
      for (MemberHash member : members.subList(1, members.size())) {
        try (MemberSnapshotFile other = copy(member, revision)) {
          compacted = Math.max(compacted, reference.compactRevision(other));
          keys.addAll(reference.differing(other, until, MOST_KEYS));
        }
        if (until > revision && member.revision() != first.revision()) {
          unlike.add(apart(first, member));
        }
      }
    }
    List<ByteString> named = keys.stream().limit(MOST_KEYS).toList();
    return new ComparisonResult(Proof.DIGEST, revision, compacted, List.of(), named, unlike);
  }

  private static String apart(MemberHash one, MemberHash other) {
    return String.format(
        Locale.ROOT,
        "%s is at revision %d, %s at %d; they can be compared at revision %d",
        one.member(),
        one.revision(),
        other.member(),
        other.revision(),
        Math.min(one.revision(), other.revision()));
  }

  private MemberSnapshotFile copy(MemberHash member, long revision)
      throws IOException, InterruptedException {
    Side side = member.side().equals(source.name()) ? source : destination;
    Endpoint endpoint =
        side.members().stream()
            .filter(one -> one.toString().equals(member.member()))
            .findFirst()
            .orElseThrow();
    return MemberSnapshotFile.of(
        side.cluster(),
        endpoint,
        side.memberId(endpoint),
        Math.max(revision, member.revision()),
        workDirectory);
  }
}
