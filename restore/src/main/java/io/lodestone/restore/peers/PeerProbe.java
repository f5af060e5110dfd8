package io.lodestone.restore.peers;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.HostLookup;
import io.lodestone.client.MetricsScraper;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.etcdfile.db.MemberJson;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.notes.MemberList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the members that a source records still run. Tries each one's client URLs, then
 * its peer port: some serve clients only on loopback, and a stale row has no client URL. Immutable.
 */
public final class PeerProbe implements Peers, PeerSearch.Ports {
  /** Allows for a busy member, and for three lost packets. A closed port answers at once. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String HAS_LEADER = "etcd_server_has_leader";
  private static final String IS_LEARNER = "etcd_server_is_learner";

  private final MemberProbe access;
  private final String ownEndpoint;

  public PeerProbe(MemberProbe access, String ownEndpoint) {
    this.access = access;
    this.ownEndpoint = ownEndpoint;
  }

  @Override
  public boolean mayLogInAsRoot() {
    return access.logins().mayBeRoot();
  }

  @Override
  public List<PeerStatus> probe(List<MemberList.Entry> members)
      throws IOException, InterruptedException {
    PeerSearch search = new PeerSearch(this);
    List<BackgroundTask<PeerSearch.Answers>> tasks =
        members.stream()
            .map(member -> BackgroundTask.start("peer-probe", () -> search.ask(member)))
            .toList();
    try {
      List<PeerSearch.Answers> answers = new ArrayList<>();
      for (BackgroundTask<PeerSearch.Answers> task : tasks) {
        answers.add(task.result());
      }
      return PeerSearch.merge(answers);
    } finally {
      tasks.forEach(BackgroundTask::close);
    }
  }

  /** Members usually serve clients on the same port, each at the host of its peer URL. */
  @Override
  public Stream<String> usualClientUrls(MemberList.Entry member) {
    URI own = URI.create(ownEndpoint);
    return member.peerUrls().stream()
        .filter(url -> !PeerSearch.isLocal(url))
        .map(
            url ->
                url.replaceFirst(
                    "^\\w+://(.*):[0-9]+/?$", own.getScheme() + "://$1:" + own.getPort()));
  }

  @Override
  public Optional<PeerStatus> askOwnMember() {
    return askClientPort(ownEndpoint)
        .or(
            () ->
                isOpen(ownEndpoint)
                    ? Optional.of(
                        new PeerStatus(
                            ownEndpoint, PeerStatus.State.RUNNING, ClusterId.UNKNOWN, 0, List.of()))
                    : Optional.empty());
  }

  @Override
  public Optional<PeerStatus> askClientPort(String url) {
    if (!Endpoint.isSocket(url) && !isOpen(url)) {
      return Optional.empty();
    }
    // A login would wait for a leader until it times out, and a learner refuses it.
    ClientOptions withoutUser = access.logins().withoutUser(url, TIMEOUT);
    boolean skipsLogin = access.logins().hasUser() && takesNoLogin(withoutUser);
    try (EtcdConnection member = EtcdConnection.open(skipsLogin ? withoutUser : withLogin(url))) {
      StatusResponse status = member.status(member.endpoints().get(0));
      return Optional.of(
          new PeerStatus(
              url,
              status.getLeader() == 0 ? PeerStatus.State.NO_LEADER : PeerStatus.State.HAS_LEADER,
              ClusterId.of(status.getHeader()),
              status.getHeader().getRevision(),
              membersOf(member),
              Long.toHexString(status.getHeader().getMemberId())));
    } catch (LodestoneException e) {
      // One that wants a login may well have a leader.
      return !skipsLogin && MemberProbe.needsLogin(e)
          ? Optional.of(
              new PeerStatus(url, PeerStatus.State.HAS_LEADER, ClusterId.UNKNOWN, 0, List.of()))
          : Optional.empty();
    }
  }

  private ClientOptions withLogin(String url) {
    LoginChoice.Chosen chosen = access.logins().at(url, TIMEOUT);
    chosen
        .refusals()
        .forEach(
            refusal ->
                LoggerFactory.getLogger(PeerProbe.class)
                    .atWarn()
                    .addKeyValue("member", url)
                    .addKeyValue("reason", refusal)
                    .log("cannot log in as root"));
    return chosen.options();
  }

  /** Asks the member's metrics, since it may want a login even for its status. */
  private static boolean takesNoLogin(ClientOptions withoutUser) {
    try {
      Map<String, Double> metrics =
          new MetricsScraper(withoutUser)
              .sums(withoutUser.endpoints().get(0), Set.of(HAS_LEADER, IS_LEARNER));
      return metrics.getOrDefault(HAS_LEADER, 1.0) == 0
          || metrics.getOrDefault(IS_LEARNER, 0.0) > 0;
    } catch (IOException | LodestoneException e) {
      return false; // Then the login finds out, if more slowly.
    }
  }

  private static List<MemberList.Entry> membersOf(EtcdConnection member) {
    try {
      return member.memberList().stream().map(MemberList.Entry::of).toList();
    } catch (LodestoneException e) {
      return List.of(); // A learner refuses the call.
    }
  }

  @Override
  public Optional<PeerStatus> askPeerPort(String url) {
    return isOpen(url)
        ? Optional.of(
            new PeerStatus(
                url, PeerStatus.State.RUNNING, ClusterId.UNKNOWN, 0, membersAtPeerPort(url)))
        : Optional.empty();
  }

  /**
   * Returns whether a TCP port accepts connections, as the kernel does even for a process that is
   * stalled.
   */
  private static boolean isOpen(String url) {
    if (Endpoint.isSocket(url)) {
      return false;
    }
    try {
      Endpoint endpoint = Endpoint.parse(url);
      return HostLookup.addresses(endpoint.host()).stream()
          .anyMatch(address -> accepts(new InetSocketAddress(address, endpoint.port())));
    } catch (IOException | LodestoneException e) {
      return false; // The name of a lost machine may no longer resolve.
    }
  }

  private static boolean accepts(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, (int) TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false; // Nothing listens there.
    }
  }

  private List<MemberList.Entry> membersAtPeerPort(String url) {
    try {
      ClientOptions options = access.logins().withoutUser(url, TIMEOUT);
      String page = new MetricsScraper(options).page(options.endpoints().get(0), "/members");
      List<MemberList.Entry> members = new ArrayList<>();
      for (JsonNode row : JsonMappers.withOptionalsAndTimes().build().readTree(page)) {
        members.add(
            MemberList.Entry.of(
                MemberJson.decode(
                    row.path("id").bigIntegerValue().longValue(),
                    ByteString.copyFromUtf8(row.toString()))));
      }
      return members;
    } catch (IOException | LodestoneException e) {
      return List.of(); // Peers may have a CA of their own.
    }
  }
}
