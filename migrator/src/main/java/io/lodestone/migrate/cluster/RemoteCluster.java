package io.lodestone.migrate.cluster;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.ClusterId;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.RetryingCalls;
import io.lodestone.client.TlsOptions;
import io.lodestone.client.members.RemoteMemberCalls;
import io.lodestone.migrate.fence.AlarmFence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running cluster, reached through a connection that the caller closes. Thread-safe. */
public final class RemoteCluster implements Cluster {
  /** The name of a shipped log's placeholder, without its number. */
  public static final String PLACEHOLDER_PREFIX = "lodestone-migration-";

  private static final Logger LOG = LoggerFactory.getLogger(RemoteCluster.class);

  private final EtcdConnection connection;
  private final List<TlsOptions> peerTls;
  private final AlarmFence fence;
  private final LeaseCalls calls;
  private final RetryingCalls once = new RetryingCalls(Duration.ZERO);

  /**
   * @param peerTls the files to try in turn for https peer URLs
   */
  public RemoteCluster(EtcdConnection connection, List<TlsOptions> peerTls) {
    this.connection = connection;
    this.peerTls = List.copyOf(peerTls);
    this.fence = new AlarmFence(connection);
    this.calls = new LeaseCalls(connection);
  }

  @Override
  public ClusterId id() {
    return connection.clusterId();
  }

  @Override
  public void expectId(ClusterId id) {
    connection.expectCluster(id);
  }

  @Override
  public boolean isKine() {
    return connection.isKine();
  }

  @Override
  public int endpoints() {
    return connection.endpoints().size();
  }

  @Override
  public long revision() {
    return connection.revision();
  }

  @Override
  public void requireAllMembers() {
    for (Endpoint member : connection.endpoints()) {
      long unused = connection.revision(member);
    }
  }

  @Override
  public boolean hasPlaceholders() {
    return membersWithoutLogin().orElseGet(connection::memberList).stream()
        .anyMatch(RemoteCluster::isPlaceholder);
  }

  /** A login needs a leader, and most releases list their members without one. */
  private Optional<List<Member>> membersWithoutLogin() {
    if (connection.options().credentials().isEmpty()) {
      return Optional.empty();
    }
    try {
      MemberListResponse answer =
          ClusterGrpc.newBlockingStub(connection.channelWithoutLogin())
              .withDeadlineAfter(LeaseCalls.TIMEOUT)
              .memberList(MemberListRequest.getDefaultInstance());
      connection.requireOwnAnswer(answer, connection.endpoints().get(0));
      return Optional.of(answer.getMembersList());
    } catch (StatusRuntimeException | LodestoneException e) {
      LOG.atDebug().setCause(e).log("cannot list the members without a login");
      return Optional.empty();
    }
  }

  static boolean isPlaceholder(Member member) {
    return member.getName().startsWith(PLACEHOLDER_PREFIX);
  }

  @Override
  public Set<AlarmType> alarms() {
    return connection.alarms().stream()
        .map(AlarmMember::getAlarm)
        .collect(ImmutableSet.toImmutableSet());
  }

  @Override
  public void prepareFence() {
    fence.chooseMember();
  }

  @Override
  public long fence() {
    return fence.raise();
  }

  @Override
  public void unfence() {
    fence.lower();
  }

  @Override
  public Set<LeaseId> leases() {
    return connection.leases();
  }

  @Override
  public Map<LeaseId, LeaseTtl> describe(Set<LeaseId> leases) {
    return ImmutableMap.copyOf(
        Maps.transformValues(
            Interrupts.call(() -> new LeaseReader(connection).readWithKeys(leases)),
            answer ->
                LeaseTtl.of(answer)
                    .orElseThrow(() -> new StoreException(ErrorCode.LEADER_CHANGED))));
  }

  @Override
  public void grant(Map<LeaseId, Long> ttls) {
    Interrupts.run(
        () ->
            LeaseBatch.forEach(
                ttls.keySet(),
                lease -> calls.grant(lease, Objects.requireNonNull(ttls.get(lease)), once)));
  }

  @Override
  public void revoke(Set<LeaseId> leases) {
    Interrupts.run(() -> LeaseBatch.forEach(leases, lease -> calls.revoke(lease, once)));
  }

  @Override
  public boolean renew(Set<LeaseId> leases) {
    return !Interrupts.call(() -> LeaseBatch.map(leases, lease -> calls.renew(lease, once)))
        .containsValue(false);
  }

  @Override
  public boolean tryMoveLeader() {
    ClusterSurvey survey = ClusterSurvey.ofEndpoints(connection);
    survey
        .failures()
        .values()
        .forEach(
            e ->
                LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log("a member cannot become the leader"));
    Optional<MemberStatus> leader = survey.leader();
    Optional<MemberStatus> successor =
        survey.answers().stream()
            .filter(one -> one.hasLeader() && !one.leads() && !one.isLearner())
            .findFirst();
    if (leader.isEmpty() || successor.isEmpty()) {
      return false;
    }
    try {
      LOG.atInfo().log("moving the leader, which renews the leases that have run out");
      new RemoteMemberCalls(connection).moveLeader(leader.get().endpoint(), successor.get().id());
      return true;
    } catch (LodestoneException e) {
      LOG.atWarn().addKeyValue("reason", e.getMessage()).log("cannot move the leader");
      return false;
    }
  }

  @Override
  public LeaseChannel openLeaseChannel() {
    return new RemoteLeaseChannel(connection, calls, peerTls);
  }
}
