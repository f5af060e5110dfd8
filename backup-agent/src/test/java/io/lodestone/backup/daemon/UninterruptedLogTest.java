package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.BackupReport;
import io.lodestone.backup.RequestedBase;
import io.lodestone.backup.SourceHashRecorder;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.repository.RepositoryHeldException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription.BaseDescription;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.notes.BaseRequests;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log continues whatever happens to bases, and loses nothing while the bucket is away. */
@Tag("slow")
final class UninterruptedLogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir static Path shared;
  private static S3Server server;

  @TempDir Path folder;
  private EtcdCluster source;
  private FlakyTcpProxy line;
  private final Random random = new Random(1);

  @BeforeAll
  static void startServer() throws Exception {
    server = S3Server.start(shared);
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @BeforeEach
  void start() throws Exception {
    source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    line = FlakyTcpProxy.to(direct());
  }

  @AfterEach
  void stop() throws Exception {
    line.close();
    source.close();
  }

  private static String direct() {
    return String.valueOf(server.endpoint()).replace("http://", "");
  }

  private String address(String endpoint) {
    return "s3://" + server.bucket() + "/" + folder.getFileName() + "?endpoint=http://" + endpoint;
  }

  private Repository repository() throws IOException {
    return Repository.open(
        ObjectStores.open(
            address(direct()), new ObjectStoreCredentials(server.accessKey(), server.secretKey())));
  }

  private RunningDaemon agent(String setting) throws IOException {
    RunningDaemon agent =
        new RunningDaemon(
            folder,
            "agent",
            "clusters:",
            "  prod:",
            "    source: {endpoints: " + source.endpoints() + "}",
            "    flush-interval: 200ms",
            "    " + setting,
            "    accept: [lost-encryption]",
            "    repository:",
            "      address: '" + address(line.endpoint()) + "'",
            "      access-key-file: "
                + Files.writeString(folder.resolve("access"), server.accessKey()),
            "      secret-key-file: "
                + Files.writeString(folder.resolve("secret"), server.secretKey()));
    agent.awaitDurable("prod", put(10));
    return agent;
  }

  private long put(int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + random.nextInt(50)))
            .setValue(ByteString.copyFrom(value))
            .build();
    return KVGrpc.newBlockingStub(source.channel(0)).put(put).getHeader().getRevision();
  }

  private static List<Reason> bases(Repository repository) throws IOException {
    return Iterables.getOnlyElement(RepositoryDescriber.describe(repository).lineages())
        .bases()
        .stream()
        .map(BaseDescription::reason)
        .toList();
  }

  private static Future<BackupReport> requestBase(Repository repository) throws IOException {
    Lineage lineage = repository.lineages().get(0);
    WriterIdentity holder = WriterIdentity.here("agent");
    await()
        .atMost(TIMEOUT)
        .until(() -> new BaseRequests(repository.store(), lineage.clusterId()).isListening(holder));
    FutureTask<BackupReport> base =
        new FutureTask<>(
            () ->
                RequestedBase.await(
                    repository,
                    lineage.clusterId(),
                    new RepositoryHeldException(lineage, holder, Duration.ZERO, Duration.ZERO)));
    Threads.daemon("request", base).start();
    return base;
  }

  /** Compares the newest point with etcd's own hash. */
  private void assertEqualsSource(RunningDaemon agent, Repository repository) throws Exception {
    long last = put(10);
    agent.awaitDurable("prod", last);
    try (EtcdConnection cluster =
        EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)))) {
      assertThat(
              new SourceHashRecorder(cluster, repository, Clock.systemUTC(), Long.MAX_VALUE)
                  .attest(repository.lineages().get(0), last))
          .isPresent();
    }
    VerifyReport report = RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE);
    assertThat(report.problems()).isEmpty();
    assertThat(report.sourceHashes()).isEqualTo(1);
  }

  @Test
  @Tag("ci")
  void storesChangesDuringRateLimitedBase() throws Exception {
    for (int i = 0; i < 4; i++) {
      put(1 << 20);
    }
    try (RunningDaemon agent = agent("base-upload-rate: 512 KiB");
        Repository repository = repository()) {
      Future<BackupReport> base = requestBase(repository);
      while (!base.isDone()) {
        Stopwatch lag = Stopwatch.createStarted();
        agent.awaitDurable("prod", put(10));
        assertThat(lag.elapsed()).isLessThan(Duration.ofSeconds(6));
      }
      assertThat(base.get().elapsed()).isGreaterThan(Duration.ofSeconds(8));
      Lineage lineage = base.get().lineage();
      assertThat(
              await()
                  .atMost(TIMEOUT)
                  .until(
                      () -> BackupVerdict.read(repository, lineage).matchedSnapshot(),
                      Optional::isPresent)
                  .orElseThrow()
                  .revision())
          .isLessThan(base.get().durable());
      assertEqualsSource(agent, repository);
    }
  }

  @Test
  void recordsEndOfLeasesThatOnlySnapshotHas() throws Exception {
    try (RunningDaemon agent = agent("");
        Repository repository = repository()) {
      LeaseId kept = grant();
      Lineage lineage = repository.lineages().get(0);
      for (int round = 0; round < 3; round++) {
        // One of these is in the snapshot, and ends too soon for a poll to see it.
        LeaseId brief = grant();
        Future<BackupReport> base = requestBase(repository);
        while (!base.isDone()) {
          LeaseId next = grant();
          revoke(brief);
          brief = next;
        }
        revoke(brief);
        assertThat(base.get().lineage()).isEqualTo(lineage);

        await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(
                () ->
                    assertThat(
                            ResumePosition.last(repository.log(lineage))
                                .flatMap(ResumePosition::end)
                                .orElseThrow()
                                .leases())
                        .containsOnlyKeys(kept));
      }
      assertEqualsSource(agent, repository);
    }
  }

  private LeaseId grant() {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(3600).build();
    return new LeaseId(LeaseGrpc.newBlockingStub(source.channel(0)).leaseGrant(request).getID());
  }

  private void revoke(LeaseId lease) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease.value()).build();
    assertThat(LeaseGrpc.newBlockingStub(source.channel(0)).leaseRevoke(request).hasHeader())
        .isTrue();
  }

  @Test
  void losesNothingIfClusterCompactsDuringOutage() throws Exception {
    try (RunningDaemon agent = agent("");
        Repository repository = repository()) {
      line.cut();
      put(10);
      agent.awaitState("prod", "failing");
      assertThat(agent.get("/health").body()).contains(server.bucket());
      for (int i = 0; i < 20; i++) {
        put(1 << 20);
      }
      source.etcdctl("compact", Long.toString(put(10)));
      line.heal();

      assertEqualsSource(agent, repository);
      assertThat(bases(repository)).containsExactly(Reason.INITIAL);
      agent.awaitState("prod", "writing");
    }
  }

  @Test
  void reportsAndRepeatsFailedBase() throws Exception {
    try (RunningDaemon agent = agent("");
        Repository repository = repository()) {
      agent.awaitDurable("prod", put(10)); // the first snapshot's file is gone by then
      Path spool = folder.resolve("spool-agent");
      Files.move(spool, folder.resolve("away"));
      Files.createFile(spool);

      assertThatThrownBy(requestBase(repository)::get)
          .hasMessageContainingAll("could not take a base", "spool-agent");
      assertEqualsSource(agent, repository);
      Files.delete(spool);
      await().atMost(TIMEOUT).until(() -> bases(repository).size() == 2);
      assertThat(agent.metric("lodestone_agent_failures_total{cluster=\"prod\"}")).hasValue(0);
    }
  }

  @Test
  void takesBaseWhenUsersChangeAfterRestart() throws Exception {
    agent("").close();
    try (RunningDaemon agent = agent("");
        Repository repository = repository()) {
      source.etcdctl("user", "add", "ann:secret");
      await()
          .atMost(TIMEOUT)
          .until(() -> bases(repository).equals(List.of(Reason.INITIAL, Reason.AUTH_CHANGED)));
      assertEqualsSource(agent, repository);
    }
  }

  @Test
  void reconnectsAfterConnectionsDieSilently() throws Exception {
    try (RunningDaemon agent = agent("");
        Repository repository = repository()) {
      line.dropConnectionsSilently();
      Stopwatch pause = Stopwatch.createStarted();
      agent.awaitDurable("prod", put(10));
      assertThat(pause.elapsed()).isLessThan(Duration.ofSeconds(15));
      assertEqualsSource(agent, repository);
    }
  }

  @Test
  void reportsClusterThatSendsNothing() throws Exception {
    try (RunningDaemon agent = agent("")) {
      source.close();
      await().atMost(TIMEOUT).until(() -> agent.get("/health").statusCode() == 503);
      assertThat(agent.get("/health").body())
          .contains("prod problem: nothing has been read from the cluster");
    }
  }

  @Test
  void keepsPrefixLogThroughOutageAndBase() throws Exception {
    try (RunningDaemon agent = agent("prefix: key-\n    base-upload-rate: 512 KiB");
        Repository repository = repository()) {
      line.cut();
      put(10);
      agent.awaitState("prod", "failing");
      for (int i = 0; i < 4; i++) {
        put(1 << 20);
      }
      // More than etcd and gRPC buffer for a watch that is not read.
      for (int i = 0; i < 2_000; i++) {
        putSmall();
      }
      source.etcdctl("compact", Long.toString(putSmall()));
      line.heal();
      agent.awaitDurable("prod", putSmall());
      assertThat(bases(repository)).containsExactly(Reason.INITIAL);

      Future<BackupReport> base = requestBase(repository);
      long last = 0;
      while (!base.isDone()) {
        Stopwatch lag = Stopwatch.createStarted();
        last = putSmall();
        agent.awaitDurable("prod", last);
        assertThat(lag.elapsed()).isLessThan(Duration.ofSeconds(6));
      }
      assertThat(base.get().elapsed()).isGreaterThan(Duration.ofSeconds(8));
      assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).problems())
          .isEmpty();
      assertThat(
              new BackupContents(repository, base.get().lineage(), folder)
                  .newest()
                  .get(ByteString.copyFromUtf8("key-small"))
                  .orElseThrow()
                  .main())
          .isEqualTo(last);
    }
  }

  private long putSmall() {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-small"))
            .setValue(ByteString.copyFrom(new byte[4_000]))
            .build();
    return KVGrpc.newBlockingStub(source.channel(0)).put(put).getHeader().getRevision();
  }
}
