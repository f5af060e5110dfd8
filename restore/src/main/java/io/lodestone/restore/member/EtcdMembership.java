package io.lodestone.restore.member;

import com.google.common.base.Stopwatch;
import io.lodestone.api.ClusterId;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.compare.MemberAgreement;
import io.lodestone.compare.MemberHash;
import io.lodestone.compare.ScanPace;
import io.lodestone.etcdfile.db.EtcdDatabase;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.wal.JoiningMemberLog;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.etcd.EtcdProgram;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.root.RootFiles;
import io.lodestone.restore.swap.DataPlace;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Changes the members of a running etcd cluster for a rejoin. Confined to one thread. */
final class EtcdMembership implements Membership {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final String RESUME =
      "check the members' logs, then run the command again to resume";
  private static final MemberRetry CHECK = MemberRetry.within(Duration.ofSeconds(30), RESUME);
  private static final Duration SHOW_LOG_AFTER = Duration.ofSeconds(45);

  /** HashKV halts a member, for about 30 ms at this size. */
  private static final long LARGEST_HASHED_BYTES = 16 << 20;

  private static final Pattern RELEASE = Pattern.compile("3\\.(\\d{1,4})\\.(\\d{1,4})");

  private final Machine machine;
  private final MemberSetup setup;
  private final ClusterId clusterId;
  private final List<String> voterUrls;
  private final Path scratch;
  private final EtcdConnection voters;
  private final MemberChanges changes;
  private final MemberRetry retry;
  private boolean logShown;

  EtcdMembership(
      Machine machine,
      MemberSetup setup,
      ClusterId clusterId,
      List<String> voterUrls,
      Duration timeout,
      Path scratch) {
    this.machine = machine;
    this.setup = setup;
    this.clusterId = clusterId;
    this.voterUrls = voterUrls;
    this.scratch = scratch;
    this.voters = connect(voterUrls);
    this.changes = MemberChanges.of(voters);
    this.retry = MemberRetry.within(timeout, RESUME);
  }

  private EtcdConnection connect(List<String> urls) {
    EtcdConnection connection =
        EtcdConnection.open(
            setup
                .probe()
                .options(urls.get(0), CALL_TIMEOUT)
                .withEndpoints(urls.stream().distinct().map(Endpoint::parse).toList()));
    connection.expectCluster(clusterId);
    return connection;
  }

  @Override
  public void requireEqualVoters() throws IOException, InterruptedException {
    CHECK.run("identifying the other members", voters::expectDistinctMembers);
    if (voters.endpoints().size() < 2) {
      return;
    }
    requireAgreement(
        CHECK.until("comparing the other members", this::compareVoters),
        "nothing was changed; inspect the cluster to find the member that has diverged, and rejoin that one");
  }

  /** Large voters are scanned, since the quorum depends on each of them while a member is down. */
  private Optional<MemberAgreement> compareVoters() throws IOException, InterruptedException {
    List<MemberStatus> all = surveyVoters();
    return all.stream().allMatch(voter -> voter.status().getDbSizeInUse() <= LARGEST_HASHED_BYTES)
        ? byHashKv(voters, all)
        : Optional.of(MemberAgreement.byScan(voters, all, ScanPace.BACKGROUND));
  }

  /** Empty if a compaction has come in between, or the members have no quorum now. */
  private static Optional<MemberAgreement> byHashKv(
      EtcdConnection cluster, List<MemberStatus> members) throws IOException, InterruptedException {
    try {
      return MemberAgreement.byHashKv(cluster, members);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private List<MemberStatus> surveyVoters() {
    return ClusterSurvey.ofEndpoints(voters).requireAll().answers();
  }

  private static void requireAgreement(MemberAgreement found, String hint) {
    if (!found.differing().isEmpty()) {
      throw difference(
          found.agreeing().get(0).endpoint(),
          found.differing().get(0).endpoint(),
          found.revision(),
          hint);
    }
  }

  private static CorruptDataException difference(
      Endpoint one, Endpoint other, long revision, String hint) {
    return new CorruptDataException(
        "the members at " + one + " and " + other + " have different data at revision " + revision,
        hint);
  }

  @Override
  public void requireJoinableRelease() throws IOException, InterruptedException {
    if (!setup.installation().member().runsInstalledProgram()) {
      return;
    }
    Optional<String> own = setup.check().etcdVersion();
    if (own.isPresent()) {
      List<String> others =
          CHECK.until("reading the other members' versions", () -> Optional.of(voterVersions()));
      EtcdProgram.requireJoinable(machine.hostName(), own.get(), others);
    }
  }

  private List<String> voterVersions() {
    return surveyVoters().stream().map(voter -> voter.status().getVersion()).toList();
  }

  /** Also clears the member's corruption alarm, which would outlive it and keep blocking writes. */
  @Override
  public void remove(long id) throws IOException, InterruptedException {
    retry.run("removing the old member", () -> changes.remove(id));
    retry.run("clearing its alarm", () -> voters.disarm(id, AlarmType.CORRUPT));
  }

  @Override
  public long addLearner() throws IOException, InterruptedException {
    List<String> urls = setup.installation().peerUrls();
    return retry.until("adding the learner", () -> Optional.of(changes.addLearner(urls))).getID();
  }

  @Override
  public long addVoter() throws IOException, InterruptedException {
    List<String> urls = setup.installation().peerUrls();
    return retry.until("adding the member", () -> Optional.of(changes.addVoter(urls))).getID();
  }

  @Override
  public boolean addsWhileVoterIsDown() {
    return voterVersions().stream().allMatch(EtcdMembership::needsOnlyQuorum);
  }

  /** In earlier releases, etcd's {@code mayAddMember} requires a connection to every voter. */
  static boolean needsOnlyQuorum(String version) {
    Matcher release = RELEASE.matcher(version);
    if (!release.matches()) {
      return false;
    }
    int minor = Integer.parseInt(release.group(1));
    int patch = Integer.parseInt(release.group(2));
    return minor > 6 || (minor == 6 && patch >= 11) || (minor == 5 && patch >= 30);
  }

  @Override
  public Optional<String> checkQuota(BackendQuota quota) throws IOException, InterruptedException {
    // The member gets a copy of the leader's file, with its free pages.
    long bytes =
        CHECK.until(
            "reading the size of the other members' data",
            () ->
                surveyVoters().stream()
                    .map(voter -> voter.status().getDbSize())
                    .max(Long::compare));
    Optional<BackendQuota.Shortage> shortage = quota.shortage("the rejoined member", bytes);
    if (quota.known() && quota.isExceededBy(bytes) && voters.alarms(AlarmType.NOSPACE).isEmpty()) {
      throw new LodestoneException(
          shortage.orElseThrow().text(),
          "nothing was changed; give this member " + shortage.get().flag() + " or more first");
    }
    return shortage.map(BackendQuota.Shortage::textWithHint);
  }

  @Override
  public boolean hasCorruptAlarm() {
    return !voters.alarms(AlarmType.CORRUPT).isEmpty();
  }

  @Override
  public void writeEmptyLog(DataPlace staged, long id) throws IOException {
    Path member = staged.data().resolve("member");
    RootFiles.createDirectories(member.resolve("snap"));
    JoiningMemberLog.write(RootFiles.createDirectories(staged.wal()), clusterId, id);
    RootFiles.syncDirectory(member);
    RootFiles.syncDirectory(staged.data());
  }

  @Override
  public long admit(long id, RecoveryListener listener) throws IOException, InterruptedException {
    List<String> urls = new ArrayList<>(voterUrls);
    urls.add(setup.installation().access().endpoint());
    try (EtcdConnection all = connect(urls)) {
      Endpoint own = all.endpoints().get(all.endpoints().size() - 1);
      Endpoint voter = all.endpoints().get(0);
      all.avoidMembers(Set.of(id));
      all.expectMember(own, id);
      long hash;
      // A learner of etcd 3.4 gives neither a hash nor a snapshot.
      if (start(all, own, listener).getVersion().startsWith("3.4.")) {
        promote(id, listener);

        hash = compare(() -> compareVoter(all, own, voter), listener);
      } else {

        hash = compare(() -> compareLearner(all, own, voter), listener);
        promote(id, listener);
      }
      retry.until("reading from the new voter", () -> Optional.of(all.revision(own)));
      return hash;
    }
  }

  /** Returns the HashKV that both have; empty if the comparison has to be repeated. */
  private static Optional<Long> compareVoter(EtcdConnection all, Endpoint own, Endpoint voter)
      throws IOException, InterruptedException {
    List<MemberStatus> both =
        ClusterSurvey.of(List.of(), List.of(voter, own), all::status).requireAll().answers();
    Optional<MemberAgreement> found = byHashKv(all, both);
    found.ifPresent(
        one ->
            requireAgreement(
                one, "check this machine's disk, remove its member, and rejoin again"));
    return found.flatMap(one -> one.hashKv().stream().boxed().findAny());
  }

  /** The same for a learner, which refuses HashKV. Downloads its snapshot, and hashes that. */
  private Optional<Long> compareLearner(EtcdConnection all, Endpoint learner, Endpoint voter)
      throws IOException, InterruptedException {
    // The learner knows only the tokens that were issued after the snapshot that it received.
    all.logIn();
    long unused = all.revision(voter); // This makes the voter apply all that is committed.
    HashKv expected = MemberHash.ask(all, voter, MemberHash.NEWEST).orElseThrow();
    long index = all.status(voter).getRaftIndex();
    retry.until(
        "catching up",
        () ->
            Optional.of(all.status(learner))
                .filter(status -> status.getRaftAppliedIndex() >= index));
    Path file = scratch.resolve("learner.db");
    all.downloadSnapshot(learner, file);
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      if (database.compaction().scheduled() > Math.max(0, expected.compactRevision())) {
        return Optional.empty();
      }
      if (!HashKv.like(expected, database.rows()).equals(expected)) {
        throw difference(
                voter,
                learner,
                expected.revision(),
                "the learner was not promoted; check this machine's disk, remove the learner, and rejoin again")
            .remediedBy(RecoveryRemedy.REMOVE_MEMBER);
      }
      return Optional.of(Integer.toUnsignedLong(expected.hash()));
    } finally {
      RootFiles.deleteIfExists(file);
    }
  }

  /**
   * Waits until the member serves. Starts it again now and then, since systemd may give up on it.
   */
  private StatusResponse start(EtcdConnection all, Endpoint own, RecoveryListener listener)
      throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.START);
    Service member = setup.installation().member();
    member.start(machine);
    Stopwatch sinceStart = Stopwatch.createStarted();
    return retry.until(
        "starting the learner",
        () -> {
          if (sinceStart.elapsed().compareTo(SHOW_LOG_AFTER) > 0) {
            showLogOnce(member, listener);
            member.start(machine);
            sinceStart.reset().start();
          }
          return Optional.of(all.status(own));
        });
  }

  private void showLogOnce(Service member, RecoveryListener listener)
      throws IOException, InterruptedException {
    if (!logShown) {
      logShown = true;
      listener.warning("the learner does not serve yet. Its log ends with:");
      member.recentLog(machine).lines().forEach(listener::warning);
    }
  }

  private long compare(MemberRetry.Attempt<Long, IOException> comparison, RecoveryListener listener)
      throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.COMPARE);
    return retry.until("comparing the new member", comparison);
  }

  private void promote(long id, RecoveryListener listener)
      throws IOException, InterruptedException {
    listener.rejoinStep(RejoinStep.PROMOTE);
    retry.run("promoting the learner", () -> changes.promote(id));
  }

  @Override
  public void close() {
    voters.close();
  }
}
