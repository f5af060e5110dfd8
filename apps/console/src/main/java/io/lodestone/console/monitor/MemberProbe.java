package io.lodestone.console.monitor;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberStatus;
import io.lodestone.client.MetricsScraper;
import io.lodestone.console.config.ClusterConfig;
import io.lodestone.console.monitor.MemberHealth.MemberState;
import io.lodestone.console.request.Failure;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one endpoint, and remembers what is needed between polls. Confined to the poll's thread.
 */
final class MemberProbe {
  private static final Logger LOG = LoggerFactory.getLogger(MemberProbe.class);
  private static final String REQUESTS = "grpc_server_started_total";
  private static final String QUOTA = MetricsScraper.QUOTA;

  private final Endpoint endpoint;
  private final ByteString readableKey;
  private long memberId;
  private long quotaBytes;
  private Optional<StatusResponse> status = Optional.empty();
  private Optional<Failure> failure = Optional.empty();
  private double latencyMillis;
  private final CounterRate requests = new CounterRate();

  MemberProbe(Endpoint endpoint, ClusterConfig cluster) {
    this.endpoint = endpoint;
    this.readableKey = KeyRange.prefix(cluster.rootPrefix()).start();
    this.quotaBytes = cluster.quotaBytes();
  }

  void ask(EtcdConnection connection) {
    try {
      if (status.isEmpty()) {
        // The first answer also waits for the connection, which is not the member's latency.
        StatusResponse unused = status(connection);
      }
      long began = System.nanoTime();
      StatusResponse answer = status(connection);
      latencyMillis = (System.nanoTime() - began) / 1e6;
      memberId = answer.getHeader().getMemberId();
      status = Optional.of(answer);
      failure = Optional.empty();
    } catch (LodestoneException e) {
      status = Optional.empty();
      failure = Optional.of(Failure.of(e));
    }
  }

  /**
   * The member's status. If that is for root only, one that has nothing but another answer's
   * header.
   */
  private StatusResponse status(EtcdConnection connection) {
    RangeRequest count =
        RangeRequest.newBuilder()
            .setKey(readableKey)
            .setCountOnly(true)
            .setSerializable(true)
            .build();
    return unlessDenied(() -> connection.status(endpoint))
        .orElseGet(
            () ->
                StatusResponse.newBuilder()
                    .setHeader(
                        unlessDenied(
                                () ->
                                    connection
                                        .ask(endpoint, KVGrpc.getRangeMethod(), count)
                                        .getHeader())
                            .orElseGet(
                                () ->
                                    connection
                                        .ask(
                                            endpoint,
                                            ClusterGrpc.getMemberListMethod(),
                                            MemberListRequest.getDefaultInstance())
                                        .getHeader()))
                    .build());
  }

  private static <T> Optional<T> unlessDenied(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (StoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Reads the member's own counters. Without them, there is no chart of requests. */
  void scrape(MetricsScraper scraper, Instant now) {
    try {
      Map<String, Double> sums = scraper.sums(endpoint, Set.of(REQUESTS, QUOTA));
      Optional.ofNullable(sums.get(REQUESTS)).ifPresent(count -> requests.add(now, count));
      Optional.ofNullable(sums.get(QUOTA))
          .filter(quota -> quota > 0)
          .ifPresent(quota -> quotaBytes = quota.longValue());
    } catch (IOException | LodestoneException e) {
      requests.reset();
      LOG.atDebug().setCause(e).addKeyValue("endpoint", endpoint).log("a member has no metrics");
    }
  }

  Optional<StatusResponse> status() {
    return status;
  }

  Optional<Failure> failure() {
    return failure;
  }

  Optional<Double> requestsPerSecond() {
    return requests.perSecond();
  }

  boolean leads() {
    return status.filter(answer -> answer.getLeader() == memberId).isPresent();
  }

  /** Whether the endpoint is that of a member in the cluster's list. */
  boolean isOf(Member member) {
    return memberId == 0
        ? member.getClientURLsList().contains(endpoint.toString())
        : memberId == member.getID();
  }

  /**
   * @param leaderIndex the leader's Raft index; 0 if it is not known
   */
  MemberHealth health(List<Member> listed, long leaderIndex) {
    String name =
        listed.stream()
            .filter(this::isOf)
            .map(Member::getName)
            .map(KeyText::visible)
            .findFirst()
            .orElse(endpoint.host() + (endpoint.socket().isPresent() ? "" : ":" + endpoint.port()));
    String id = memberId == 0 ? "" : Long.toHexString(memberId);
    if (status.isEmpty()) {
      return MemberHealth.silent(name, id, endpoint.toString(), failure);
    }
    StatusResponse answer = status.get();
    long applied =
        answer.getRaftAppliedIndex() > 0 ? answer.getRaftAppliedIndex() : answer.getRaftIndex();
    return new MemberHealth(
        name,
        id,
        endpoint.toString(),
        state(answer),
        answer.getVersion(),
        answer.getHeader().getRevision(),
        Math.max(0, leaderIndex - applied),
        latencyMillis,
        answer.getDbSize(),
        answer.getDbSizeInUse(),
        answer.getDbSizeQuota() > 0 ? answer.getDbSizeQuota() : quotaBytes,
        new MemberStatus(endpoint, answer)
            .alarms().stream()
                .map(AlarmMember::getAlarm)
                .distinct()
                .sorted()
                .map(AlarmType::name)
                .toList(),
        Optional.empty());
  }

  private MemberState state(StatusResponse answer) {
    if (answer.getVersion().isEmpty()) {
      return MemberState.RESTRICTED;
    }
    if (answer.getLeader() == 0) {
      return MemberState.NO_LEADER;
    }
    if (answer.getIsLearner()) {
      return MemberState.LEARNER;
    }
    return leads() ? MemberState.LEADER : MemberState.FOLLOWER;
  }
}
