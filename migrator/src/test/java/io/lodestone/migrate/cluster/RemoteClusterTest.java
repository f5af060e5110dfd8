package io.lodestone.migrate.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.server.EmbeddedStore;
import io.lodestone.testkit.CertificateAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the contract leaves out: TLS, logins, metrics, and servers without a peer port. */
@Tag("slow")
@Tag("ci")
final class RemoteClusterTest {
  private static final LeaseId LEASE = new LeaseId(1);

  @TempDir Path folder;

  @Test
  void holdsLeasesThroughPeerTlsWithLogin() throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("peers", folder);
    CertificateAuthority.Identity peer = authority.issueEc("peer");
    TlsOptions anonymous = TlsOptions.trusting(authority.caFile());
    List<TlsOptions> peerTls =
        List.of(anonymous, anonymous.withClientCertificate(peer.certificate(), peer.key()));
    try (EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder)
            .members(3)
            .flags(
                "--peer-cert-file=" + peer.certificate(),
                "--peer-key-file=" + peer.key(),
                "--peer-trusted-ca-file=" + authority.caFile(),
                "--peer-client-cert-auth",
                "--bcrypt-cost=4")
            .start()) {
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("user", "grant-role", "root", "root");
      etcd.etcdctl("auth", "enable");
      try (EtcdConnection connection =
              EtcdConnection.open(options(etcd.endpoints()).withUser("root", "secret"));
          LeaseChannel channel = new RemoteCluster(connection, peerTls).openLeaseChannel()) {
        Cluster cluster = new RemoteCluster(connection, peerTls);
        cluster.grant(Map.of(LEASE, 120L));
        long term = survey(channel).term();
        assertThat(PeerPorts.whyUnreachable(connection, List.of(anonymous))).isPresent();
        assertThat(PeerPorts.whyUnreachable(connection, peerTls)).isEmpty();
        // The longest ids fill several entries, and the lease that exists comes last.
        List<LeaseId> leases = LongStream.rangeClosed(-1_200, 1).mapToObj(LeaseId::new).toList();

        assertThat(hold(channel, leases)).isEmpty();

        invalidateTokens(etcd);
        assertThat(renew(channel)).containsExactly(LEASE);
        invalidateTokens(etcd);
        assertThat(poll(channel).isHeld()).isTrue();
        assertThat(survey(channel).term()).isEqualTo(term);
        assertThat(cluster.hasPlaceholders()).isFalse();
        for (EtcdMember member : etcd.members()) {
          assertThat(member.log()).doesNotContain("rejected Raft message");
        }
        etcd.members().forEach(EtcdMember::kill);
        await().atMost(Duration.ofSeconds(30)).until(() -> survey(channel).stopped());
      }
    }
  }

  @Test
  void holdsLeaseThroughFollowerWithoutCountingOwnStreams() throws Exception {
    try (EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder).members(3).start();
        EtcdConnection all = EtcdConnection.open(options(etcd.endpoints()));
        EtcdConnection follower = all.alone(followerOf(all));
        LeaseChannel channel = new RemoteCluster(follower, List.of()).openLeaseChannel()) {
      new RemoteCluster(all, List.of()).grant(Map.of(LEASE, 120L));
      channel.measureTraffic();

      assertThat(hold(channel, List.of(LEASE))).isEmpty();

      await().until(() -> renew(channel).contains(LEASE) && poll(channel).isHeld());
      assertThat(survey(channel).term()).isEqualTo(poll(channel).term());
      await().until(() -> renew(channel).contains(LEASE) && !channel.hasRenewalStreams());
      assertThat(channel.traffic()).isPresent();
    }
  }

  @Test
  void reportsThatStoreHasNoPeerPort() throws Exception {
    try (EmbeddedStore store = EmbeddedStore.builder().start();
        EtcdConnection connection = EtcdConnection.open(ClientOptions.of(store.endpoint()));
        LeaseChannel channel = new RemoteCluster(connection, List.of()).openLeaseChannel()) {
      assertThat(hold(channel, List.of(LEASE)).orElseThrow()).contains("Lodestone store");
      assertThat(PeerPorts.whyUnreachable(connection, List.of()).orElseThrow())
          .contains("Lodestone store");
    }
  }

  @Test
  void findsPlaceholderWithoutLeader() throws Exception {
    List<Integer> ports = FreePorts.take(4);
    String name = RemoteCluster.PLACEHOLDER_PREFIX + 1;
    String members =
        "m1=http://127.0.0.1:" + ports.get(1) + "," + name + "=http://127.0.0.1:" + ports.get(3);
    try (EtcdMember member = member("m1", ports.get(0), ports.get(1), members);
        EtcdMember placeholder = member(name, ports.get(2), ports.get(3), members);
        EtcdConnection anonymous = EtcdConnection.open(ClientOptions.of(member.endpoint()));
        EtcdConnection root = EtcdConnection.open(anonymous.options().withUser("root", "secret"))) {
      member.start();
      placeholder.start();
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> anonymous.memberList().stream().anyMatch(RemoteCluster::isPlaceholder));
      placeholder.kill();
      await().until(() -> anonymous.leaderKnownTo(anonymous.endpoints().get(0)) == 0);

      assertThat(new RemoteCluster(anonymous, List.of()).hasPlaceholders()).isTrue();
      assertThat(new RemoteCluster(root, List.of()).hasPlaceholders()).isTrue();
    }
  }

  private EtcdMember member(String name, int clientPort, int peerPort, String members) {
    List<String> flags =
        List.of(
            "--initial-cluster=" + members,
            "--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort);
    return new EtcdMember(
        EtcdRelease.of("3.5"), name, clientPort, peerPort, folder.resolve(name), flags);
  }

  /** A new password, even the same one, ends the user's tokens. */
  private static void invalidateTokens(EtcdCluster etcd) {
    try (EtcdConnection root =
        EtcdConnection.open(options(etcd.endpoints()).withUser("root", "secret"))) {
      root.write(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder().setName("root").setPassword("secret").build());
    }
  }

  private static Endpoint followerOf(EtcdConnection cluster) {
    return cluster.endpoints().stream()
        .filter(
            member ->
                cluster.status(member).getHeader().getMemberId() != cluster.leaderKnownTo(member))
        .findFirst()
        .orElseThrow();
  }

  private static ClientOptions options(List<String> endpoints) {
    return ClientOptions.of(endpoints.toArray(String[]::new));
  }

  private static LeaseChannel.Survey survey(LeaseChannel channel) {
    return answer(reply -> channel.survey(false, reply));
  }

  private static Optional<String> hold(LeaseChannel channel, List<LeaseId> leases) {
    return answer(reply -> channel.checkpoint(leases, LeaseTtl.HOLD_SECONDS, reply));
  }

  private static Set<LeaseId> renew(LeaseChannel channel) {
    return answer(reply -> channel.renew(List.of(LEASE), reply));
  }

  private static LeaseTtl poll(LeaseChannel channel) {
    Optional<LeaseTtl> ttl = answer(reply -> channel.poll(LEASE, false, reply));
    return ttl.orElseThrow();
  }

  private static <T> T answer(Consumer<Consumer<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    request.accept(answer::complete);
    return answer.orTimeout(30, TimeUnit.SECONDS).join();
  }
}
