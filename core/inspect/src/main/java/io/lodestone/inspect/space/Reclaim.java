package io.lodestone.inspect.space;

import com.google.common.base.Preconditions;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Shortfall;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberQuota;
import io.lodestone.client.MemberStatus;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.KeysetCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Gives a cluster room below its quota, and takes it out of the NOSPACE alarm. No current key is
 * deleted. It may be run again after any failure. Needs the role root. Immutable.
 *
 * <pre>{@code
 * Reclaim reclaim = Reclaim.of(ClientOptions.of("10.0.0.1:2379")).backedUpIn(repository);
 * Outcome<ReclaimResult> outcome = reclaim.reportingTo(log::info).run(Consent.NONE);
 * }</pre>
 */
public final class Reclaim implements Operation<ReclaimPlan, ReclaimResult> {
  static final int NEARLY_FULL_PERCENT = 80;

  /** The history that is left to watchers that lag, unless space is short. */
  private static final long KEPT_REVISIONS = 1000;

  private final ClientOptions options;
  private final List<KnownBackup> backups = new ArrayList<>();
  private History history =
      (current, spaceIsShort) -> spaceIsShort ? current : current - KEPT_REVISIONS;
  private Optional<Long> fallbackQuotaBytes = Optional.empty();
  private Optional<Integer> threshold = Optional.empty();
  private boolean ignoresBackup;
  private Consumer<String> progress = step -> {};

  private record KnownBackup(Repository repository, Optional<ByteString> prefix) {}

  /** Chooses the revision of the compaction, before the backups limit it. */
  private interface History {
    long start(long current, boolean spaceIsShort);
  }

  private Reclaim(ClientOptions options) {
    this.options = options;
  }

  /** Returns a changed copy, so that no instance changes after it was handed out. */
  private Reclaim with(Consumer<Reclaim> change) {
    Reclaim copy = new Reclaim(options);
    copy.backups.addAll(backups);
    copy.history = history;
    copy.fallbackQuotaBytes = fallbackQuotaBytes;
    copy.threshold = threshold;
    copy.ignoresBackup = ignoresBackup;
    copy.progress = progress;
    change.accept(copy);
    return copy;
  }

  /**
   * Keeps the history of the last 1,000 revisions, or none if the alarm is raised or a member has
   * reached 80 % of its quota.
   *
   * @param cluster members that it does not name are reached at their advertised client URLs
   */
  public static Reclaim of(ClientOptions cluster) {
    return new Reclaim(cluster);
  }

  /**
   * Never compacts past the last revision that this or an earlier named repository has. The caller
   * closes it.
   */
  public Reclaim backedUpIn(Repository repository) {
    return with(copy -> copy.backups.add(new KnownBackup(repository, Optional.empty())));
  }

  /** The same for a backup of the keys below {@code prefix}. */
  public Reclaim backedUpIn(Repository repository, ByteString prefix) {
    return with(copy -> copy.backups.add(new KnownBackup(repository, Optional.of(prefix))));
  }

  /** States that the cluster may have a backup which is not asked. A compaction is then a harm. */
  public Reclaim ignoringBackup() {
    return with(copy -> copy.ignoresBackup = true);
  }

  /** Does nothing unless the alarm is raised, or a member has reached this share of its quota. */
  public Reclaim onlyAbove(int percent) {
    return with(copy -> copy.threshold = Optional.of(percent));
  }

  /** Passes a few words to {@code listener} before each step. */
  public Reclaim reportingTo(Consumer<String> listener) {
    return with(copy -> copy.progress = listener);
  }

  /** Keeps the history of this many revisions, however full the cluster is. */
  public Reclaim keepingRevisions(long count) {
    Preconditions.checkArgument(count >= 0, "a negative number of revisions: %s", count);
    return with(copy -> copy.history = (current, any) -> current - count);
  }

  /** Compacts at this revision, or where the backup or the cluster ends if that is earlier. */
  public Reclaim compactingAt(long revision) {
    return with(copy -> copy.history = (current, any) -> Math.min(current, revision));
  }

  /** The quota of members that report none. */
  public Reclaim withFallbackQuota(long bytes) {
    return with(copy -> copy.fallbackQuotaBytes = Optional.of(bytes));
  }

  /**
   * Whether the alarm is raised, or a member among the endpoints has reached this share of its
   * quota. Costs a status and, before etcd 3.6, a page of metrics for each endpoint. Fails if the
   * answer depends on a quota that is not known.
   */
  public boolean isAbove(int percent) {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      return !cluster.alarms(AlarmType.NOSPACE).isEmpty()
          || MemberSpace.anyAbove(spaceOf(cluster, answering(cluster)), percent);
    }
  }

  /** Changes nothing. Fails if a voting member is away, or the backup is not of this cluster. */
  @Override
  public ReclaimPlan plan() throws IOException, InterruptedException {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      ClusterSurvey survey = allVoters(cluster);
      List<MemberSpace> members = spaceOf(cluster, survey);
      if (!cluster.alarms(AlarmType.CORRUPT).isEmpty()) {
        throw new LodestoneException(
            "the cluster has a CORRUPT alarm, and refuses to compact",
            "compare its members first; a migration also raises this alarm to fence its source");
      }
      Optional<Long> backedUp = backupEnd(cluster);
      long current = cluster.revision();
      long compacted = Math.max(1, new CompactionProbe(cluster).compactRevision());
      boolean noSpace = !cluster.alarms(AlarmType.NOSPACE).isEmpty();
      boolean spaceIsShort =
          noSpace || members.stream().anyMatch(member -> member.isAbove(NEARLY_FULL_PERCENT));
      long at = Math.min(history.start(current, spaceIsShort), backedUp.orElse(current));
      boolean needed =
          threshold.isEmpty() || noSpace || MemberSpace.anyAbove(members, threshold.get());
      return new ReclaimPlan(
          cluster.target(),
          current,
          compacted,
          at > compacted ? Optional.of(at) : Optional.empty(),
          backedUp,
          members,
          survey.members().stream()
              .filter(Member::getIsLearner)
              .map(one -> MemberSpace.nameOf(one.getID(), one.getName()))
              .toList(),
          noSpace,
          needed,
          needed && ignoresBackup && at > compacted ? List.of(gap(at)) : List.of());
    }
  }

  private static Harm gap(long revision) {
    return new Harm(
        Harm.Kind.BACKUP_GAP,
        "changes before revision "
            + revision
            + " that a backup has not stored yet can never be backed up",
        "let the compaction wait for the backup");
  }

  /** Fails, and leaves the alarm, if a member is still at its quota afterwards. */
  @Override
  public ReclaimResult act(ReclaimPlan plan, Consent consent)
      throws IOException, InterruptedException {
    if (!plan.needed()) {
      return new ReclaimResult(plan, plan.members(), false);
    }
    try (EtcdConnection cluster = EtcdConnection.openTo(plan.cluster(), options)) {
      requireBackedUp(plan, backupEnd(cluster));
    }
    try (EtcdConnection cluster = RollingDefragmentation.connect(options, plan.members())) {
      cluster.require(plan.cluster());
      RollingDefragmentation rolling =
          new RollingDefragmentation(options, cluster, plan.members(), progress);
      if (plan.historyStart() > 1) {
        // Without a new compaction, this waits for an earlier one that is still under way.
        rolling.compact(plan.historyStart());
      }
      List<MemberSpace> after = rolling.defragment();
      for (MemberSpace member : after) {
        if (member.isAbove(100)) {
          throw stillFull(plan, member);
        }
      }
      return new ReclaimResult(plan, after, disarm(cluster, progress));
    }
  }

  /** A person may have taken long to confirm the plan. */
  private static void requireBackedUp(ReclaimPlan plan, Optional<Long> end) {
    if (plan.compactAt().isPresent()
        && end.filter(last -> last < plan.historyStart()).isPresent()) {
      throw new LodestoneException(
              "nothing was changed, because the backup no longer has revision "
                  + plan.historyStart(),
              "let the backup catch up, and run this again")
          .remediedBy(ReclaimRemedy.BACK_UP);
    }
  }

  @Override
  public List<Shortfall> prove(ReclaimPlan plan, ReclaimResult result) {
    if (!plan.needed()) {
      return List.of();
    }
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      if (cluster.alarms(AlarmType.NOSPACE).isEmpty()) {
        return List.of();
      }
    }
    return List.of(
        new Shortfall(
            "the NOSPACE alarm has been raised again, so the cluster takes no writes",
            "delete large keys, or raise the members' quota, and run this again",
            ReclaimRemedy.FIND_LARGE_KEYS));
  }

  /**
   * Only defragments, and only the voting members among the endpoints. History and alarms stay.
   * Returns their sizes afterwards, the former leader last.
   */
  public List<MemberSpace> defragment() throws InterruptedException {
    try (EtcdConnection cluster = EtcdConnection.open(options)) {
      List<MemberSpace> members = spaceOf(cluster, ClusterSurvey.of(cluster).requireAll());
      members.forEach(member -> cluster.expectMember(member.endpoint(), member.id()));
      return new RollingDefragmentation(options, cluster, members, progress).defragment();
    }
  }

  /** Fails unless a voter answers at an endpoint. */
  private static ClusterSurvey answering(EtcdConnection cluster) {
    ClusterSurvey survey = ClusterSurvey.of(cluster).requireNoRefusal();
    return survey.reachable().isEmpty() ? survey.requireAll() : survey;
  }

  /** Fails unless every voter answers, at an endpoint or at a URL that it advertises. */
  private ClusterSurvey allVoters(EtcdConnection cluster) {
    ClusterSurvey survey =
        ClusterSurvey.of(cluster)
            .requireNoRefusal()
            .withAdvertisedUrls(cluster, options.callTimeout());
    if (survey.unreachable().isEmpty()) {
      return survey;
    }
    Member silent = survey.unreachable().get(0);
    throw new LodestoneException(
            "member "
                + MemberSpace.nameOf(silent.getID(), silent.getName())
                + " does not report its status, so it is not safe to pause another member"
                + survey.failures().values().stream()
                    .map(e -> "; " + e.getMessage())
                    .collect(Collectors.joining()),
            "start it or remove it from the cluster; if it is running, provide the endpoints"
                + " of all members, and a user with the root role")
        .remediedBy(ReclaimRemedy.NAME_ENDPOINTS);
  }

  /** The voters that have answered, the leader last. */
  private List<MemberSpace> spaceOf(EtcdConnection cluster, ClusterSurvey survey) {
    return survey.reachable().stream()
        .sorted(Comparator.comparing(MemberStatus::leads))
        .map(
            voter ->
                MemberSpace.of(
                    voter,
                    MemberQuota.of(cluster, voter.endpoint(), voter.status())
                        .or(() -> fallbackQuotaBytes)))
        .toList();
  }

  /** The last revision that all known backups have. */
  private Optional<Long> backupEnd(EtcdConnection cluster) throws IOException {
    List<Long> ends = new ArrayList<>();
    for (KnownBackup backup : backups) {
      ends.add(backupEnd(cluster, backup));
    }
    return ends.stream().min(Comparator.naturalOrder());
  }

  private static long backupEnd(EtcdConnection cluster, KnownBackup backup) throws IOException {
    Optional<Lineage> lineage =
        new Ownership(
                backup.repository(),
                ConfiguredCluster.here(Optional.empty(), cluster.endpoints()),
                cluster::range)
            .newest(Lineage.history(cluster.clusterId(), backup.prefix()));
    Optional<LogTail> tail =
        lineage.isPresent()
            ? LogTail.read(backup.repository().log(lineage.get()))
            : Optional.empty();
    // The cluster is asked after the backup, which therefore cannot be ahead of it.
    if (tail.isEmpty() || tail.get().revision() > cluster.revision()) {
      throw new LodestoneException(
              tail.isEmpty()
                  ? "the repository has no backup of cluster " + cluster.clusterId()
                  : "the backup is ahead of the cluster, so it belongs to an earlier history",
              "back up the cluster first, which works during the alarm")
          .remediedBy(ReclaimRemedy.BACK_UP);
    }
    if (backup.repository().cipher().newest().isPresent()) {
      // A lineage that these keys cannot read is somebody else's, such as a copy.
      KeysetCheck.require(new RepositorySource(backup.repository(), lineage.orElseThrow()));
    }
    return tail.get().revision();
  }

  private static LodestoneException stillFull(ReclaimPlan plan, MemberSpace member) {
    String state = member.usage() + " after the defragmentation";
    if (plan.historyStart() >= plan.revision()) {
      return new LodestoneException(
              "the current keys alone exceed the quota: " + state,
              "unless you can raise --quota-backend-bytes, delete large keys, which works during the alarm")
          .remediedBy(ReclaimRemedy.FIND_LARGE_KEYS);
    }
    String kept =
        state + ", with the history of revisions " + plan.historyStart() + " to " + plan.revision();
    return plan.isHeldBackByBackup()
        ? new LodestoneException(
                kept + ", which the backup lacks", "let the backup catch up, and run this again")
            .remediedBy(ReclaimRemedy.BACK_UP)
        : new LodestoneException(kept, "run this again, and keep less history")
            .remediedBy(ReclaimRemedy.KEEP_LESS);
  }

  private static boolean disarm(EtcdConnection cluster, Consumer<String> progress) {
    List<AlarmMember> raised = cluster.alarms(AlarmType.NOSPACE);
    if (!raised.isEmpty()) {
      progress.accept("disarming NOSPACE");
    }
    raised.forEach(alarm -> cluster.disarm(alarm.getMemberID(), AlarmType.NOSPACE));
    return !raised.isEmpty();
  }
}
