package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.MemberAddRequest;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.api.replicapb.ReplicaAdminGrpc;
import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.cli.TestUsers;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.QuorumProbe;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.replica.Replica;
import io.lodestone.replica.StandbyBuilder;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.Workload;
import io.lodestone.server.StoreServer;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.WatchRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running standby or replica becomes a store on its own ports. */
@Tag("slow")
final class PromotionInPlaceTest {
  private static final Duration TIMEOUT = RunningStandby.TIMEOUT;
  private static final int KILLS = Integer.getInteger("lodestone.promotion.kills", 2);

  @TempDir Path folder;
  private BackedUpEtcd source;

  @BeforeEach
  void start() throws Exception {
    source = new BackedUpEtcd(folder);
  }

  @AfterEach
  void stop() throws IOException {
    source.close();
  }

  private static long put(RunningStandby server, String key) {
    return server.kv().put(BackedUpEtcd.put(key)).getHeader().getRevision();
  }

  @Test
  void withoutABumpAnOpenWatchGoesOnAndTheRestOfTheBackupComesFirst() throws Exception {
    try (RunningStandby standby =
            new RunningStandby(
                source.standby().delay(Duration.ofHours(1)), folder.resolve("standby"));
        WatchRecorder watch = WatchRecorder.from(standby.channel(), 1)) {
      long last = source.awaitDurable(source.fill("a/", 200));
      assertThat(standby.run("promote", "--endpoints", source.endpoint).err())
          .contains("the source answers", "--force");
      assertThat(standby.revision()).isOne();
      source.lose();

      standby.run("promote", "--endpoints", source.endpoint, "--bump-revision", "0").succeeded();

      assertThat(put(standby, "b")).isEqualTo(last + 1);
      await().atMost(TIMEOUT).until(() -> watch.events().size() == 201);
      assertThat(standby.run("promote", "--force").succeeded().json().path("revision").asLong())
          .isEqualTo(last + 1);
      assertThat(standby.run("pause").err()).contains("has been promoted");
      assertThat(standby.status().path("role").asText()).isEqualTo("store");
    }
  }

  @Test
  void aSourceThatOnlyItsBackupShowsToBeAliveIsNotReplaced() throws Exception {
    try (RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"));
        Workload load = Workload.start(1, 20, false, List.of(source.cluster.channel(0)))) {
      standby.awaitRevision(5);

      Cli.Outcome refused = standby.run("promote", "--endpoints", "127.0.0.1:" + FreePorts.take());

      assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(refused.err()).contains("the source is alive", "--force");
      standby.awaitRevision(standby.revision() + 1);
      assertThat(load.writes()).isPositive();
    }
  }

  @Test
  void aWrongPasswordIsNoProofThatTheSourceIsGone() throws Exception {
    source.stopAgent();
    TestUsers.enable(source.cluster);

    assertThatThrownBy(
            () ->
                new QuorumProbe(ClientOptions.of(source.endpoint).withUser("root", "wrong"))
                    .requireNoQuorum())
        .hasMessageContaining("cannot tell whether");
  }

  @Test
  void withoutItsBucketAStandbyStartsAndIsPromotedOnlyByForce() throws Exception {
    long last = source.awaitDurable(source.fill("a/", 1));
    new RunningStandby(source.standby(), folder.resolve("standby")).close();
    source.lose();
    Files.move(source.repository, folder.resolve("away"));

    try (RunningStandby standby = new RunningStandby(source.standby(), folder.resolve("standby"))) {
      assertThat(standby.run("promote", "--endpoints", source.endpoint).err())
          .contains("cannot take the rest of the backup", "--force");
      standby.run("promote", "--force").succeeded();
      assertThat(put(standby, "b")).isEqualTo(last + 1_000_001);
    }
  }

  @Test
  void thePromotedStoreGrowsToThreeAndItsBackupSucceedsTheOldOne() throws Exception {
    String granted = source.cluster.etcdctl("lease", "grant", "300").split(" ", 3)[1];
    source.cluster.etcdctl("put", "leased", "1", "--lease=" + granted);
    long last = source.fill("a/", 200);
    MaintenanceGrpc.newBlockingStub(source.cluster.channel(0))
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(1)
                .build());
    source.takeBase();
    source.lose();
    List<String> peers =
        FreePorts.take(3).stream().map(port -> "http://127.0.0.1:" + port).toList();
    StandbyBuilder builder =
        source
            .standby()
            .flags(
                "--name=m0",
                "--listen-peer-urls=" + peers.get(0),
                "--initial-advertise-peer-urls=" + peers.get(0));

    try (RunningStandby standby = new RunningStandby(builder, folder.resolve("standby"));
        WatchRecorder watch = WatchRecorder.from(standby.channel(), last + 1)) {
      standby.run("promote", "--force").succeeded();

      await().atMost(TIMEOUT).until(() -> watch.canceled().isPresent());
      assertThat(watch.canceled().orElseThrow().getCompactRevision()).isEqualTo(last + 1_000_000);
      assertThat(put(standby, "b")).isEqualTo(last + 1_000_001);
      LeaseTimeToLiveRequest ttl =
          LeaseTimeToLiveRequest.newBuilder().setID(Long.parseUnsignedLong(granted, 16)).build();
      assertThat(LeaseGrpc.newBlockingStub(standby.channel()).leaseTimeToLive(ttl).getTTL())
          .isBetween(280L, 300L);
      try (StoreServer second = join(standby, peers.subList(0, 2));
          StoreServer third = join(standby, peers)) {
        long written = put(standby, "c");
        assertThat(hashAt(third, written)).isEqualTo(hashAt(second, written));
        Backup.of(standby.endpoint, source.repository.toString()).untilCaughtUp().run();
        try (Repository backups = source.open()) {
          RepositorySource newest =
              new LineageResolver(backups, Clock.systemUTC()).toRestore(RecoveryTarget.NEWEST);
          assertThat(backups.lineages()).hasSize(2);
          assertThat(newest.revision()).isEqualTo(written);
          assertThat(BackupVerdict.read(backups, newest.lineage()).problem()).isEmpty();
        }
      }
    }
  }

  private static int hashAt(StoreServer member, long revision) {
    try (EtcdConnection connection =
        EtcdConnection.open(ClientOptions.of(member.clientUrls().get(0).toString()))) {
      assertThat(connection.revision()).isEqualTo(revision);
      return connection.hashKv(connection.endpoints().get(0), revision).getHash();
    }
  }

  /** Adds and starts the member with the last of these peer URLs. */
  private StoreServer join(RunningStandby first, List<String> peers) throws IOException {
    String peer = Iterables.getLast(peers);
    String name = "m" + (peers.size() - 1);
    String client = "http://127.0.0.1:" + FreePorts.take();
    await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(
            () ->
                ClusterGrpc.newBlockingStub(first.channel())
                    .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peer).build())
                    .hasMember());
    String cluster =
        IntStream.range(0, peers.size())
            .mapToObj(i -> "m" + i + "=" + peers.get(i))
            .collect(Collectors.joining(","));
    return StoreServer.start(
        StoreConfig.read(
            List.of(
                "--name=" + name,
                "--data-dir=" + folder.resolve(name),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=existing"),
            Map.of()));
  }

  @Test
  void aReplicaWhoseSourceIsGoneLogsItsAdministratorInAndTakesWhatOnlyTheBackupHas()
      throws Exception {
    source.stopAgent();
    TestUsers.enable(source.cluster);
    source.startAgent(ClientOptions.of(source.endpoint).withUser("root", "secret"));
    source.cluster.etcdctl("--user=root:secret", "put", "a", "1");
    source.takeBase();
    String endpoint = "127.0.0.1:" + FreePorts.take();
    try (FlakyTcpProxy line = FlakyTcpProxy.to(source.endpoint);
        Repository backups = source.open();
        EtcdConnection client =
            EtcdConnection.open(ClientOptions.of(endpoint).withUser("root", "secret"));
        RunningJob replica =
            Replica.builder(ClientOptions.of(line.endpoint()).withUser("root", "secret"))
                .fromRepository(backups)
                .dataDir(folder.resolve("replica"))
                .listenClientUrls("http://" + endpoint)
                .build()
                .start()) {
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> client.revision() == 2);
      assertThat(Cli.run(Cli.words("replica pause --user root:secret --replica " + endpoint)).err())
          .contains("cannot stay behind");
      line.cut();
      source.cluster.etcdctl("--user=root:secret", "put", "missed", "1");
      source.awaitDurable(3);
      source.lose();

      JsonNode promoted =
          Cli.report(
              Cli.words(
                  "replica promote --user root:secret --replica "
                      + endpoint
                      + " --endpoints "
                      + source.endpoint));

      assertThat(promoted.path("replicaRevision").asLong()).isEqualTo(3);
      try (EtcdConnection again = client.alone(client.endpoints().get(0))) {
        assertThat(
                again.write(KVGrpc.getPutMethod(), BackedUpEtcd.put("b")).getHeader().getRevision())
            .isEqualTo(1_000_004);
      }
      assertThat(replica.isRunning()).isTrue();
    }
  }

  /** Each round kills the process when a later file of the promotion appears. */
  @Test
  void aKillLeavesAStandbyOrAStore() throws Exception {
    long last = source.awaitDurable(source.fill("a/", 300));
    source.lose();
    List<String> steps = List.of("members", "promotion.new", "promotion", "store", "members.new");
    for (int round = 0; round < KILLS; round++) {
      Path dataDir = folder.resolve("killed-" + round);
      killAt(dataDir, dataDir.resolve(steps.get(round % steps.size())));

      boolean store = Replica.isPromoted(dataDir);
      if (!store) {
        assertThatThrownBy(() -> ServedStore.start(dataDir))
            .hasMessageContaining("has not been promoted");
      }
      try (RunningStandby again = new RunningStandby(source.standby(), dataDir)) {
        assertThat(again.revision()).isEqualTo(store ? last + 1_000_000 : last);
        assertThat(again.run("promote", "--force").exitCode())
            .isEqualTo(store ? ExitCodes.FAILED : ExitCodes.DONE);
        assertThat(put(again, "b")).isEqualTo(last + 1_000_001);
        assertThat(again.count("a/").getCount()).isEqualTo(300);
      }
      try (ServedStore plain = ServedStore.start(dataDir)) {
        assertThat(
                KVGrpc.newBlockingStub(plain.channel())
                    .put(BackedUpEtcd.put("c"))
                    .getHeader()
                    .getRevision())
            .isEqualTo(last + 1_000_002);
      }
      assertThat(dataDir.resolve("bases")).doesNotExist();
      System.out.printf(
          "killed at %s: it was a %s%n",
          steps.get(round % steps.size()), store ? "store" : "standby");
    }
  }

  private void killAt(Path dataDir, Path file) throws Exception {
    String endpoint = "127.0.0.1:" + FreePorts.take();
    ManagedChannel channel = ServedStore.channel(endpoint);
    try (ChildProcess standby =
        Cli.start(
            folder.resolve(dataDir.getFileName() + ".log"),
            Cli.words(
                "replica --follow --listen-client-urls http://" + endpoint,
                "--from-repository",
                source.repository.toString(),
                "--data-dir",
                dataDir.toString()))) {
      await().atMost(TIMEOUT).until(() -> standby.output().contains("ready to serve"));
      Future<?> promoted =
          ReplicaAdminGrpc.newFutureStub(channel)
              .promote(
                  PromoteRequest.newBuilder().setForce(true).setBumpRevisions(1_000_000).build());
      while (!Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !promoted.isDone()) {
        Thread.onSpinWait();
      }
      standby.kill();
    } finally {
      channel.shutdownNow();
    }
  }
}
