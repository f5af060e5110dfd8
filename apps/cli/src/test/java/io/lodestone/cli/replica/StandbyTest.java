package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseStatus;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.cli.Cli;
import io.lodestone.cli.TestUsers;
import io.lodestone.cli.store.ServedStore;
import io.lodestone.client.ClientOptions;
import io.lodestone.replica.Standby;
import io.lodestone.replica.StandbyBuilder;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.sandbox.Workload;
import io.lodestone.testkit.SmallDisk;
import io.lodestone.testkit.WatchRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby follows the backup of stock etcd, and nothing else. */
@Tag("slow")
final class StandbyTest {
  private static final Duration TIMEOUT = RunningStandby.TIMEOUT;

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

  private RunningStandby start(StandbyBuilder standby) {
    return new RunningStandby(standby, folder.resolve("standby"));
  }

  private long write(String key) {
    return source.kv().put(BackedUpEtcd.put(key)).getHeader().getRevision();
  }

  private static List<Object> contents(Channel server, long revision) {
    HashKVResponse hash =
        MaintenanceGrpc.newBlockingStub(server)
            .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    Set<LeaseStatus> leases =
        Set.copyOf(
            LeaseGrpc.newBlockingStub(server)
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList());
    return List.of(hash.getHash(), hash.getCompactRevision(), leases);
  }

  private void assertEqual(RunningStandby standby) {
    long last = write("last");
    standby.awaitRevision(last);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(contents(standby.channel(), last))
                    .isEqualTo(contents(source.cluster.channel(0), last)));
  }

  private void mergeAndExpire() throws Exception {
    try (Repository backups = source.open()) {
      Lineage lineage = backups.lineages().get(0);
      LogCompactor.compact(
          backups,
          lineage,
          new CompactionLevels(List.of(Duration.ofSeconds(1)), 1 << 20),
          WriterSettings.DEFAULT);
      Expiry.run(backups, lineage, RetentionPolicy.parse("the last 2 bases"), Clock.systemUTC());
    }
  }

  private void writeSome(Workload load) {
    long until = load.writes() + 150;
    await().atMost(TIMEOUT).until(() -> load.writes() > until);
  }

  @Test
  void oneWatchSeesEveryChangeThroughBasesMergesExpiryAndTakeovers() throws Exception {
    AtomicLong requests = new AtomicLong();
    StandbyBuilder readOnly =
        Standby.builder(
            () ->
                Repository.open(
                    new ReadOnlyStore(ObjectStores.open(source.repository.toString()), requests)));
    try (RunningStandby standby = start(readOnly.verifyInterval(Duration.ofSeconds(1)));
        WatchRecorder ours = WatchRecorder.from(standby.channel(), 1);
        WatchRecorder theirs = WatchRecorder.from(source.cluster.channel(0), 1)) {
      try (Workload load = Workload.start(1, 2, false, List.of(source.cluster.channel(0)))) {
        for (int round = 0; round < 3; round++) {
          writeSome(load);
          source.takeBase();
          source.stopAgent();
          writeSome(load);
          source.startAgent(ClientOptions.of(source.endpoint));
          standby.awaitRevision(write("round"));
          mergeAndExpire();
        }
      }
      assertEqual(standby);

      // The workload's leases go on expiring, which the source reports first.
      long last = standby.revision();
      await()
          .atMost(TIMEOUT)
          .until(() -> ours.lastRevision() >= last && theirs.lastRevision() >= last);
      assertThat(ours.eventsUpTo(last)).isEqualTo(theirs.eventsUpTo(last));
      await()
          .atMost(TIMEOUT)
          .until(() -> standby.status().path("provedRevision").asLong() == standby.revision());
      assertThat(standby.status().has("fault")).isFalse();
    }
  }

  @Test
  void afterALongPauseItGoesOnThroughWhatWasMergedExpiredAndCompacted() throws Exception {
    try (RunningStandby standby = start(source.standby())) {
      for (boolean compacting : List.of(false, true)) {
        long paused = standby.run("pause").succeeded().json().path("appliedRevision").asLong();
        try (Workload load = Workload.start(2, 2, compacting, List.of(source.cluster.channel(0)))) {
          for (int round = 0; round < 3; round++) {
            writeSome(load);
            source.takeBase();
          }
        }
        source.awaitDurable(write("paused"));
        mergeAndExpire();
        assertThat(standby.revision()).isEqualTo(paused);

        standby.run("resume").succeeded();

        assertEqual(standby);
      }
    }
  }

  @Test
  void anIdleStandbyAsksAFewTimesASecondAndRefusesWhatItCannotPromise() throws Exception {
    AtomicLong requests = new AtomicLong();
    try (RunningStandby standby =
        start(
            Standby.builder(
                () ->
                    Repository.open(
                        new ReadOnlyStore(
                            ObjectStores.open(source.repository.toString()), requests))))) {
      standby.awaitRevision(write("a"));
      long before = requests.get();
      long began = System.nanoTime();

      RangeRequest linearizable =
          RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
      TxnRequest read =
          TxnRequest.newBuilder()
              .addSuccess(RequestOp.newBuilder().setRequestRange(linearizable))
              .build();
      assertThatThrownBy(() -> standby.kv().range(linearizable))
          .hasMessageContaining("rpc not supported for learner");
      assertThatThrownBy(() -> standby.kv().rangeStream(linearizable).next())
          .hasMessageContaining("rpc not supported for learner");
      assertThatThrownBy(() -> standby.kv().txn(read))
          .hasMessageContaining("rpc not supported for learner");
      assertThatThrownBy(() -> standby.kv().put(BackedUpEtcd.put("b")))
          .hasMessageContaining("rpc not supported for learner");
      await().until(() -> requests.get() >= before + 5);

      assertThat(requests.get() - before)
          .isLessThan(8 + 3 * TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
    }
  }

  @Test
  void itStaysWithItsDataWhenTheClusterComesBackEmpty() throws Exception {
    long last = source.fill("kept/", 300);
    try (RunningStandby standby = start(source.standby())) {
      standby.awaitRevision(last);
      source.cluster.member(0).kill();
      DurableFiles.deleteTree(source.cluster.member(0).dataDir());
      source.cluster.member(0).start();

      standby.awaitFault("does not continue");
      source.awaitDurable(source.fill("other/", 1000));

      assertThat(standby.revision()).isEqualTo(last);
      assertThat(standby.count("kept/").getCount()).isEqualTo(300);
    }
    Cli.Outcome fresh =
        Cli.run(
            Cli.words(
                "replica --follow --listen-client-urls http://127.0.0.1:0 --from-repository",
                source.repository.toString(),
                "--data-dir",
                folder.resolve("new").toString()));
    assertThat(fresh.exitCode()).isNotZero();
    assertThat(fresh.err()).contains("the cluster has lost data", "--lineage");
  }

  @Test
  void aDelayedStandbyRolledForwardToJustBeforeAMassDeletionHasEveryKey() throws Exception {
    StandbyBuilder delayed = source.standby().delay(Duration.ofHours(1));
    long before;
    try (RunningStandby standby = start(delayed)) {
      before = source.fill("pods/", 2500);
      source.cluster.etcdctl("del", "--prefix", "pods/");
      long last = source.awaitDurable(write("after"));
      await().atMost(TIMEOUT).until(() -> standby.status().path("backupRevision").asLong() == last);
      assertThat(standby.revision()).isEqualTo(1);
      assertThat(standby.status().path("promotionRevision").asLong()).isEqualTo(last);

      JsonNode rolled =
          standby.run("roll-forward", "--to", "before the last mass deletion").succeeded().json();

      assertThat(rolled.path("appliedRevision").asLong()).isEqualTo(before);
      assertThat(rolled.path("promotionRevision").asLong()).isEqualTo(before);
      assertThat(standby.run("roll-forward", "--to", "2").err()).contains("cannot go back to 2");
      assertThat(standby.run("roll-forward", "--to", "99999").err())
          .contains("revision 99999 is not in the backup");
    }
    source.lose();
    // As after a crash between a new base and its record.
    Files.move(folder.resolve("standby/bases/000001"), folder.resolve("standby/bases/000002"));
    try (RunningStandby standby = start(source.standby())) {
      JsonNode promoted = standby.run("promote", "--endpoints", source.endpoint).succeeded().json();

      assertThat(promoted.path("replicaRevision").asLong()).isEqualTo(before);
      assertThat(promoted.path("revisionsLeftInBackup").asLong()).isEqualTo(2);
      assertThat(standby.count("pods/").getCount()).isEqualTo(2500);
      assertThat(standby.kv().put(BackedUpEtcd.put("new")).getHeader().getRevision())
          .isEqualTo(before + 2 + 1_000_001);
    }
  }

  @Test
  void aChangeArrivesWhenTheDelayHasPassed() throws Exception {
    Duration delay = Duration.ofSeconds(2);
    try (RunningStandby standby = start(source.standby().delay(delay))) {
      Instant written = Instant.now();

      standby.awaitRevision(write("a"));

      assertThat(Instant.now()).isAfter(written.plus(delay));
      assertThat(
              standby
                  .kv()
                  .range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
                  .getCount())
          .isOne();
    }
  }

  @Test
  void aMomentIsServedToEtcdctlWithTheUsersOfThatTime() throws Exception {
    source.stopAgent();
    TestUsers.enable(source.cluster);
    source.startAgent(ClientOptions.of(source.endpoint).withUser("root", "secret"));
    source.cluster.etcdctl("--user=root:secret", "put", "a", "then");
    source.cluster.etcdctl("--user=root:secret", "put", "a", "now");
    source.awaitDurable(3);
    source.lose();
    String endpoint = "127.0.0.1:" + FreePorts.take();
    List<String> get =
        List.of(
            source.cluster.release().etcdctl().toString(),
            "--endpoints",
            endpoint,
            "--dial-timeout=1m",
            "--command-timeout=1m",
            "get",
            "a");

    try (ChildProcess past =
        Cli.start(
            folder.resolve("past.log"),
            Cli.words(
                "replica --at 2 --listen-client-urls http://" + endpoint,
                "--from-repository",
                source.repository.toString(),
                "--data-dir",
                folder.resolve("past").toString()))) {
      await().atMost(TIMEOUT).until(() -> past.output().contains("ready to serve"));

      assertThat(
              ProgramRunner.run(
                  ImmutableList.<String>builder().addAll(get).add("--user=root:secret").build()))
          .isEqualTo("a\nthen\n");
      assertThatThrownBy(() -> ProgramRunner.run(get)).hasMessageContaining("user name is empty");
      assertThat(Cli.run(Cli.words("replica promote --force --replica " + endpoint)).err())
          .contains("user name is empty");
      assertThat(
              Cli.run(Cli.words("replica promote --force --user root:wrong --replica " + endpoint))
                  .err())
          .contains("authentication failed");
    }
  }

  @Test
  void afterTheBucketWasEmptiedItGoesOnIfTheNewBaseHasItsLastChange() throws Exception {
    try (RunningStandby standby = start(source.standby())) {
      standby.awaitRevision(write("a"));
      Lineage first = verdict().lineage();
      source.stopAgent();
      DurableFiles.deleteTree(source.repository.resolve("lineages"));
      try (Repository backups = source.open()) {
        Writers.beginAfter(backups, first);
      }
      write("b");

      source.startAgent(ClientOptions.of(source.endpoint));

      assertEqual(standby);
    }
  }

  private static void flipABit(Path object) throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length - 40] ^= 1;
    Files.write(object, bytes);
  }

  private Path newest(String folderOfLineage) throws IOException {
    try (Stream<Path> objects = Files.walk(source.repository)) {
      return objects
          .filter(
              object ->
                  Files.isRegularFile(object)
                      && object.toString().contains("/" + folderOfLineage + "/")
                      && object.getFileName().toString().matches("[0-9]+"))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  private BackupVerdict verdict() throws IOException {
    try (Repository backups = source.open()) {
      return BackupVerdict.read(backups, backups.lineages().get(0));
    }
  }

  @Test
  void aDamagedEntryStopsItUntilTheAgentHasBegunAgain() throws Exception {
    try (RunningStandby standby = start(source.standby())) {
      standby.awaitRevision(write("a"));
      standby.run("pause").succeeded();
      source.awaitDurable(write("b"));
      source.stopAgent();
      flipABit(newest("log"));

      standby.run("resume").succeeded();

      standby.awaitFault("/log/");
      assertThat(verdict().has(BackupVerdict.Kind.NEWEST_DAMAGED)).isTrue();
      source.startAgent(ClientOptions.of(source.endpoint));
      assertEqual(standby);
      await().atMost(TIMEOUT).until(() -> !standby.status().has("fault"));
      assertThat(standby.status().path("lineage").asText()).endsWith("-2");
    }
  }

  @Test
  void itsDrillIsAProofAndFindsDamageInABaseThatItDidNotNeed() throws Exception {
    try (RunningStandby standby = start(source.standby().verifyInterval(Duration.ofMillis(300)))) {
      try (Workload load = Workload.start(3, 0, false, List.of(source.cluster.channel(0)))) {
        writeSome(load);
      }
      source.takeBase();
      long last = source.awaitDurable(write("last"));
      source.stopAgent();
      await()
          .atMost(TIMEOUT)
          .until(() -> verdict().proved().filter(proof -> proof.revision() == last).isPresent());

      flipABit(newest("parts"));

      standby.awaitFault("the drill of revision " + last + " has failed");
      await().atMost(TIMEOUT).until(() -> verdict().has(BackupVerdict.Kind.DRILL_FAILED));
    }
  }

  @Test
  void aDirectoryIsUsedOnlyForWhatItHolds() throws Exception {
    start(source.standby()).close();
    String dataDir = folder.resolve("standby").toString();
    String anyPort =
        " --listen-client-urls http://127.0.0.1:0 --advertise-client-urls http://127.0.0.1:0 --data-dir";

    assertThat(
            Cli.run(Cli.words("replica --endpoints " + source.endpoint + anyPort, dataDir)).err())
        .contains("belongs to a standby", "--follow");
    assertThatThrownBy(() -> ServedStore.start(Path.of(dataDir)))
        .hasMessageContaining("has not been promoted");
    assertThat(Cli.run("replica", "--follow").err()).contains("--from-repository");
    assertThat(
            Cli.run(Cli.words("replica --at 5 --delay 1h --from-repository", dataDir)).exitCode())
        .isEqualTo(2);
    assertThat(
            Cli.run(
                    Cli.words(
                        "replica --follow --endpoints " + source.endpoint + " --from-repository",
                        dataDir))
                .err())
        .contains("leave out --endpoints");
  }

  @Test
  void waitsAtDiskReserveAndFollowsAgain() throws Exception {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 200);
        RunningStandby standby =
            new RunningStandby(source.standby(), disk.root().resolve("standby"))) {
      long before = write("before");
      standby.awaitRevision(before);
      // Not fill(): RocksDB must never find the disk really full.
      Path ballast = disk.root().resolve("other");
      while (disk.root().toFile().getUsableSpace() > 35 << 20) {
        Files.write(
            ballast, new byte[1 << 20], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
      await()
          .atMost(TIMEOUT)
          .until(() -> standby.status().path("fault").asText().contains("reserve"));
      source.awaitDurable(write("meanwhile"));
      assertThat(standby.revision()).isEqualTo(before);

      Files.delete(ballast);

      assertEqual(standby);
      await().atMost(TIMEOUT).until(() -> !standby.status().has("fault"));
    }
  }
}
