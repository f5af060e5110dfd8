package io.lodestone.restore.member;

import com.google.common.base.Stopwatch;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.members.MemberChanges;
import io.lodestone.client.members.MemberRetry;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.etcdfile.wal.JoiningMemberLog;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.etcd.EtcdProgram;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RejoinStep;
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
    CHECK.until(
        "comparing the other members",
        () ->
            new MemberComparison(voters)
                .ofServingVoters(
                    voters.endpoints(),
                    "nothing was changed; inspect the cluster to find the member that has diverged, and rejoin that one"));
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
    return voters.endpoints().stream().map(voter -> voters.status(voter).getVersion()).toList();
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
                voters.endpoints().stream()
                    .map(voter -> voters.status(voter).getDbSize())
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
      MemberComparison comparison = new MemberComparison(all);
      HashKv hash;
      // A learner of etcd 3.4 gives neither a hash nor a snapshot.
      if (start(all, own, listener).getVersion().startsWith("3.4.")) {
        promote(id, listener);
        String hint = "check this machine's disk, remove its member, and rejoin again";
        hash = compare(() -> comparison.ofVoters(List.of(voter, own), hint), listener);
      } else {
        Path snapshot = scratch.resolve("learner.db");
        hash = compare(() -> comparison.ofLearner(own, voter, snapshot, retry), listener);
        promote(id, listener);
      }
      retry.until("reading from the new voter", () -> Optional.of(all.revision(own)));
      return Integer.toUnsignedLong(hash.hash());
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

  private HashKv compare(
      MemberRetry.Attempt<HashKv, IOException> comparison, RecoveryListener listener)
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
