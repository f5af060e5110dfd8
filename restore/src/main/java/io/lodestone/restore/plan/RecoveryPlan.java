package io.lodestone.restore.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.protobuf.ByteString;
import io.lodestone.auth.Bcrypt;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.revisions.StreamItem.Complete;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What all members of one recovery agree on. Immutable.
 *
 * @param askedAs the point as a person has named it, by which the same command is recognized
 * @param newRevision the revision at which the cluster continues
 * @param dropLeasedKeys true if leased keys are left out, and otherwise absent
 * @param raiseRaftIndex true if the members start at a high Raft index; absent in the plans of
 *     earlier releases, which may have written some members already
 * @param undoes the recovery that this one takes back, by restoring the data from before it
 * @param rootPasswordHash replaces root's password. Such a plan is for all members at once, and so
 *     is never stored in a repository
 */
public record RecoveryPlan(
    Instant madeAt,
    String askedAs,
    Point point,
    long newRevision,
    List<MemberSpec> members,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> dropLeasedKeys,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> raiseRaftIndex,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecoveryPlan> undoes,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> rootPasswordHash) {
  /** Each plan starts above those before it, whatever the clocks say. */
  public static final Comparator<RecoveryPlan> IN_ORDER =
      Comparator.comparing(RecoveryPlan::newRevision).thenComparing(RecoveryPlan::madeAt);

  public RecoveryPlan {
    members = List.copyOf(members);
  }

  /** A plan that is no undo. */
  public RecoveryPlan(
      Instant madeAt,
      String askedAs,
      Point point,
      long newRevision,
      List<MemberSpec> members,
      Optional<Boolean> dropLeasedKeys,
      Optional<Boolean> raiseRaftIndex) {
    this(
        madeAt,
        askedAs,
        point,
        newRevision,
        members,
        dropLeasedKeys,
        raiseRaftIndex,
        Optional.empty(),
        Optional.empty());
  }

  /**
   * A plan that keeps leased keys, and whose members start at the Raft index of etcd's own restore.
   */
  public RecoveryPlan(
      Instant madeAt, String askedAs, Point point, long newRevision, List<MemberSpec> members) {
    this(madeAt, askedAs, point, newRevision, members, Optional.empty(), Optional.empty());
  }

  public boolean dropsLeasedKeys() {
    return dropLeasedKeys.orElse(false);
  }

  public boolean givesRoot(String password) {
    return rootPasswordHash
        .filter(hash -> Bcrypt.DEFAULT.matches(password, ByteString.copyFromUtf8(hash)))
        .isPresent();
  }

  public boolean raisesRaftIndex() {
    return raiseRaftIndex.orElse(false);
  }

  /**
   * The state that comes back.
   *
   * @param lineage present for a repository
   * @param stateAt a time at which the cluster had that state
   * @param lostRevisions how many later revisions the source has
   * @param knownUntil the time of the source's newest revision; nothing is known of later writes
   * @param keptPasswords the digest of the present passwords that replace those of this state
   * @param endLeases true if the leases end whose keys changed their holder in the lost revisions;
   *     absent in the plans of earlier releases, which may have written some members already
   * @param endAllLeases true if the other leases end too, since the cluster has gone on beyond the
   *     lost revisions, or may do so; otherwise absent
   */
  public record Point(
      String source,
      Optional<String> lineage,
      long revision,
      Instant stateAt,
      long lostRevisions,
      Instant knownUntil,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> keptPasswords,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> endLeases,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> endAllLeases) {
    /** A state with its own passwords. */
    public Point(
        String source,
        Optional<String> lineage,
        long revision,
        Instant stateAt,
        long lostRevisions,
        Instant knownUntil) {
      this(
          source,
          lineage,
          revision,
          stateAt,
          lostRevisions,
          knownUntil,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    public Point withKeptPasswords(Optional<String> digest) {
      return new Point(
          source,
          lineage,
          revision,
          stateAt,
          lostRevisions,
          knownUntil,
          digest,
          endLeases,
          endAllLeases);
    }

    /**
     * Returns this point as a new plan has it.
     *
     * @param holdersUnknown whether locks may change their holder after the lost revisions
     */
    public Point inPlan(boolean dropsLeasedKeys, boolean holdersUnknown) {
      Optional<Boolean> ends =
          (lostRevisions > 0 || holdersUnknown) && !dropsLeasedKeys
              ? Optional.of(true)
              : Optional.empty();
      return new Point(
          source,
          lineage,
          revision,
          stateAt,
          lostRevisions,
          knownUntil,
          keptPasswords,
          ends,
          ends.filter(any -> holdersUnknown));
    }

    public boolean endsLeases() {
      return endLeases.orElse(false);
    }

    public boolean endsAllLeases() {
      return endAllLeases.orElse(false);
    }

    /** The mark up to which all members compare the holders of leased keys, if they do. */
    public Optional<Complete> endOfLostRevisions() {
      return endsLeases()
          ? Optional.of(new Complete(revision + lostRevisions, knownUntil))
          : Optional.empty();
    }

    /**
     * The mark with which the backup ended, if this was its newest point. Members that are restored
     * later read only that far, or they could start with other users and leases than the first.
     */
    public Optional<Complete> endOfBackup() {
      return lostRevisions == 0
          ? Optional.of(new Complete(revision, knownUntil))
          : Optional.empty();
    }

    /** Machines may reach one repository by different addresses. */
    public boolean isSameAs(Point other) {
      return revision == other.revision
          && lineage.equals(other.lineage)
          && (lineage.isPresent() || source.equals(other.source));
    }
  }

  /**
   * The token depends on the point, and so does the cluster's id. Members that were recovered to
   * different points or Raft indexes, or not at all, therefore refuse each other.
   */
  public ClusterSpec cluster() {
    String lineage = point.lineage().orElse("snapshot");
    return new ClusterSpec(
        "recovered-"
            + lineage
            + "-"
            + point.revision()
            + "-"
            + newRevision
            + point.keptPasswords().map(digest -> "-" + digest).orElse("")
            + point.endOfLostRevisions().map(end -> "-until-" + end.revision()).orElse("")
            + (point.endsAllLeases() ? "-all" : "")
            + (raisesRaftIndex() ? "-raised" : "")
            + (dropsLeasedKeys() ? "-unleased" : ""),
        members);
  }

  /** Machines that could not find each other's plan make their own, and still form one cluster. */
  public boolean startsSameClusterAs(RecoveryPlan other) {
    return undoes().isPresent() == other.undoes().isPresent()
        && cluster().clusterId().equals(other.cluster().clusterId());
  }
}
