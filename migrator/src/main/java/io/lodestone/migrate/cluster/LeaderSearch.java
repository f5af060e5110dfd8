package io.lodestone.migrate.cluster;

import com.google.common.base.Throwables;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.HostLookup;
import io.lodestone.client.MemberStatus;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Finds the member that gets the requests about leases. That is the leader, since any other member
 * would forward each request. If the leader is not an endpoint, a follower stands in. Thread-safe.
 */
final class LeaderSearch {
  private final EtcdConnection cluster;

  /** How many searches in a row have found no leader. */
  private final AtomicInteger misses = new AtomicInteger();

  private volatile Endpoint member;

  /** The leader and term of the last search, if that leader was none of the endpoints. */
  private volatile Optional<StatusResponse> unlistedLeader = Optional.empty();

  /**
   * @param running false if every member refuses connections
   * @param term 0 if no leader was found
   * @param answer that of the leader, or else of another member
   * @param error why no member has answered
   */
  record Result(
      boolean running, long term, Optional<MemberStatus> answer, Optional<String> error) {}

  LeaderSearch(EtcdConnection cluster) {
    this.cluster = cluster;
    this.member = cluster.endpoints().get(0);
  }

  /** The member that {@link #search} has found last. */
  Endpoint member() {
    return member;
  }

  /** Makes one request if the leader is unchanged, and at most one to each member otherwise. */
  Result search() {
    boolean silentMember = false;
    Optional<MemberStatus> follower = Optional.empty();
    Optional<String> error = Optional.empty();
    for (Endpoint candidate : candidates()) {
      try {
        MemberStatus answer = ask(candidate);
        if (answer.leads() || followsUnlistedLeader(answer.status())) {
          return found(answer);
        }
        follower = follower.filter(MemberStatus::hasLeader).or(() -> Optional.of(answer));
      } catch (LodestoneException e) {
        silentMember |= !refusesConnections(candidate, e);
        error = Optional.of(FailureText.reason(e));
      }
    }
    if (follower.isEmpty()) {
      misses.incrementAndGet();
      return new Result(silentMember, 0, Optional.empty(), error);
    }
    if (!silentMember && follower.get().hasLeader()) {
      return found(follower.get());
    }
    // A leader that is only slow gets slower if a follower forwards the calls to it.
    if (misses.incrementAndGet() > 1) {
      member = follower.get().endpoint();
    }
    return new Result(true, 0, follower, Optional.empty());
  }

  private List<Endpoint> candidates() {
    return Stream.concat(Stream.of(member), cluster.endpoints().stream()).distinct().toList();
  }

  private MemberStatus ask(Endpoint candidate) {
    return new MemberStatus(
        candidate,
        cluster.ask(
            candidate,
            MaintenanceGrpc.getStatusMethod(),
            StatusRequest.getDefaultInstance(),
            LeaseCalls.TIMEOUT));
  }

  private boolean followsUnlistedLeader(StatusResponse status) {
    return unlistedLeader
        .filter(
            last ->
                last.getLeader() == status.getLeader()
                    && last.getRaftTerm() == status.getRaftTerm())
        .isPresent();
  }

  private Result found(MemberStatus answer) {
    misses.set(0);
    member = answer.endpoint();
    unlistedLeader = answer.leads() ? Optional.empty() : Optional.of(answer.status());
    // The header's term is the one that an answer about a lease has too.
    return new Result(
        true, answer.status().getHeader().getRaftTerm(), Optional.of(answer), Optional.empty());
  }

  private boolean refusesConnections(Endpoint candidate, LodestoneException failure) {
    if (!isRefusal(failure)) {
      return false;
    }
    if (cluster.options().credentials().isEmpty() || candidate.socket().isPresent()) {
      return true;
    }
    // The refusal may be that of another member, at which the login was tried.
    try (Socket probe = new Socket()) {
      probe.connect(
          new InetSocketAddress(HostLookup.addresses(candidate.host()).get(0), candidate.port()),
          Math.toIntExact(LeaseCalls.TIMEOUT.toMillis()));
      return false;
    } catch (IOException e) {
      return isRefusal(e);
    }
  }

  private static boolean isRefusal(Exception failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof ConnectException
                    && String.valueOf(cause.getMessage()).contains("refused"));
  }
}
