package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verdict.BackupVerdict.Kind;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.FlakyTcpProxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stock etcd that has grown from one member to three, as kubeadm's does. */
@Tag("slow")
final class EmptiedFounderTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String TOKEN = "founded";

  @TempDir Path folder;

  @Test
  void keepsLineageUntilFormerPeersAreGone() throws Exception {
    String address = "file:" + folder.resolve("repository");
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of(EtcdRelease.testedMinors().get(0)), folder)
                .token(TOKEN)
                .flags("--strict-reconfig-check=false")
                .start();
        EtcdMember second = join(etcd, "m2", etcd.members());
        EtcdMember third = join(etcd, "m3", List.of(etcd.member(0), second));
        EtcdMember emptied =
            emptyCopyOfFounder(etcd, Endpoint.parse(etcd.member(0).endpoint()).port());
        Repository repository = Repository.openOrCreate(ObjectStores.open(address))) {
      EtcdMember founder = etcd.member(0);
      etcd.etcdctl("put", "saved", "1");
      backup(founder, address).untilCaughtUp().run();
      Lineage lineage = repository.lineages().get(0);
      etcd.etcdctl("put", "later", "1");
      founder.kill();
      emptied.start();
      awaitServing(emptied);

      backup(founder, address).untilCaughtUp().run();

      assertThat(repository.lineages()).containsExactly(lineage);
      assertThat(LogTail.read(repository.log(lineage)).orElseThrow().revision()).isEqualTo(3);

      try (RunningJob agent = backup(founder, address).start()) {
        await()
            .atMost(PATIENCE)
            .until(() -> new MemberChecks(repository.log(lineage)).read().agreedRevision() == 3);
        assertThat(BackupVerdict.read(repository, lineage).findings())
            .anyMatch(one -> one.kind() == Kind.MEMBER_EXCLUDED && one.text().contains("m1 ("));
        try (EtcdConnection peer = EtcdConnection.open(ClientOptions.of(second.endpoint()))) {
          peer.write(
              KVGrpc.getPutMethod(),
              PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("last")).build());
        }
        await()
            .atMost(PATIENCE)
            .until(() -> LogTail.read(repository.log(lineage)).orElseThrow().revision() == 4);

        second.kill();
        third.kill();

        await()
            .atMost(PATIENCE)
            .until(() -> repository.lineages().contains(lineage.nextTimeline()));
        assertThat(agent.isRunning()).isTrue();
      }
    }
  }

  /**
   * The proxy stands in for the refill: it leads back to the intact founder during the snapshot.
   */
  @Test
  void keepsLineageIfFounderIsRefilledBeforeMembersAreAsked() throws Exception {
    String address = "file:" + folder.resolve("repository");
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of(EtcdRelease.testedMinors().get(0)), folder)
                .token(TOKEN)
                .flags("--strict-reconfig-check=false")
                .start();
        EtcdMember second = join(etcd, "m2", etcd.members());
        EtcdMember emptied = emptyCopyOfFounder(etcd, FreePorts.take(1).get(0));
        FlakyTcpProxy founder = FlakyTcpProxy.to(etcd.member(0).endpoint());
        Repository repository = Repository.openOrCreate(ObjectStores.open(address))) {
      emptied.start();
      awaitServing(emptied);
      awaitServing(second);
      etcd.etcdctl("put", "saved", "1");
      try (RunningJob agent =
          Backup.of(founder.endpoint(), address).spoolDirectory(folder).start()) {
        Lineage lineage =
            await().atMost(PATIENCE).until(repository::lineages, all -> !all.isEmpty()).get(0);
        await().atMost(PATIENCE).until(() -> LogTail.read(repository.log(lineage)).isPresent());
        AtomicBoolean refilled = new AtomicBoolean();
        founder.cutAt(
            piece -> {
              if (new String(piece, StandardCharsets.ISO_8859_1).contains("members_removed")
                  && !refilled.getAndSet(true)) {
                founder.redirect(etcd.member(0).endpoint());
              }
              return false;
            });

        founder.redirect(emptied.endpoint());
        await().atMost(PATIENCE).untilTrue(refilled);
        etcd.etcdctl("put", "later", "1");

        await()
            .atMost(PATIENCE)
            .until(
                () ->
                    repository.lineages().size() > 1
                        || LogTail.read(repository.log(lineage)).orElseThrow().revision() == 3);
        assertThat(repository.lineages()).containsExactly(lineage);
        assertThat(agent.isRunning()).isTrue();
      }
    }
  }

  /** Listens at another peer port, since a newly elected leader could otherwise refill it. */
  private EtcdMember emptyCopyOfFounder(EtcdCluster etcd, int clientPort) throws Exception {
    EtcdMember founder = etcd.member(0);
    return new EtcdMember(
        etcd.release(),
        founder.name(),
        clientPort,
        FreePorts.take(1).get(0),
        folder.resolve("empty"),
        List.of(
            "--initial-cluster=m1=" + founder.peerUrl(),
            "--initial-cluster-token=" + TOKEN,
            "--initial-advertise-peer-urls=" + founder.peerUrl()));
  }

  private static void awaitServing(EtcdMember member) {
    try (EtcdConnection client = EtcdConnection.open(ClientOptions.of(member.endpoint()))) {
      await().atMost(PATIENCE).ignoreExceptions().until(() -> client.revision() > 0);
    }
  }

  private Backup backup(EtcdMember member, String address) {
    return Backup.of(member.endpoint(), address).spoolDirectory(folder);
  }

  private EtcdMember join(EtcdCluster etcd, String name, List<EtcdMember> peers) throws Exception {
    List<Integer> ports = FreePorts.take(2);
    String peerUrl = "http://127.0.0.1:" + ports.get(1);
    etcd.etcdctl("member", "add", name, "--peer-urls", peerUrl);
    StringBuilder all = new StringBuilder(name + "=" + peerUrl);
    peers.forEach(peer -> all.append("," + peer.name() + "=" + peer.peerUrl()));
    List<String> flags =
        List.of(
            "--initial-cluster=" + all,
            "--initial-cluster-state=existing",
            "--initial-advertise-peer-urls=" + peerUrl);
    EtcdMember member =
        new EtcdMember(
            etcd.release(), name, ports.get(0), ports.get(1), folder.resolve(name), flags);
    member.start();
    try {
      awaitServing(member);
    } catch (RuntimeException e) {
      member.close();
      throw e;
    }
    return member;
  }
}
