package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.SourceHashRecorder;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LiveLeases;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalFolder;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that wait for an absent bucket survive the agent, and reach only their own lineage. */
@NullMarked
@Tag("slow")
final class RestartDuringOutageTest {
  private static final ConditionFactory SOON =
      await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(300));

  private final Path folder;
  private final FlakyBucket bucket;
  private final EtcdCluster source;
  private final Repository repository;
  private final Closer agents = Closer.create();
  private String prefixSetting = "";

  RestartDuringOutageTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    bucket = FlakyBucket.start(folder);
    source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    repository = bucket.open("prod");
  }

  @AfterEach
  void stop() throws IOException {
    try (bucket;
        source;
        repository) {
      agents.close();
    }
  }

  @Test
  @Tag("ci")
  void keepsRevisionsTimesAndLeasesThroughKillAndStop() throws Exception {
    NavigableMap<Long, Instant> newestAt = new TreeMap<>();
    long lease;
    try (ChildProcess killed = AgentProcess.start(settings("a"))) {
      awaitEnds(put("in the base"));
      awaitEnds(put("in the log"));
      bucket.line().cut();
      lease =
          LeaseGrpc.newBlockingStub(source.channel(0))
              .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(777).build())
              .getID();
      source.etcdctl("put", "key-leased", "x", "--lease", Long.toHexString(lease));
      writeAndCompact(newestAt);
      writeAndCompact(newestAt);
      killed.kill();
    }
    source.etcdctl("lease", "revoke", Long.toHexString(lease));
    try (ChildProcess stopped = AgentProcess.start(settings("a"))) {
      writeAndCompact(newestAt);
      writeAndCompact(newestAt);
      assertThat(stopped.isAlive()).isTrue();
    }
    startAgent("a");
    writeAndCompact(newestAt);

    bucket.line().heal();

    long last = put("after");
    assertUnbrokenUpTo(last);
    Lineage lineage = repository.lineages().get(0);
    for (Map.Entry<Long, Instant> point : newestAt.entrySet()) {
      assertThat(new RepositorySource(repository, lineage).at(point.getValue()).revision())
          .isEqualTo(point.getKey());
    }
    List<Long> points = List.copyOf(newestAt.keySet());
    assertThat(leasesAt(points.get(1)).values())
        .extracting(LeaseState::grantedTtlSeconds)
        .containsExactly(777L);
    assertThat(leasesAt(points.get(3))).isEmpty();
    try (EtcdConnection cluster =
        EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)))) {
      assertThat(
              new SourceHashRecorder(cluster, repository, Clock.systemUTC(), Long.MAX_VALUE)
                  .attest(lineage, last))
          .isPresent();
    }
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).problems())
        .isEmpty();
  }

  @Test
  void uploadsJournalThatEarlierBuildLeftInTemporaryDirectory() throws Exception {
    source.etcdctl("compact", Long.toString(stopDuringOutage()));
    Path journal = DurableFiles.parent(journalFiles().get(0).toPath());
    Path earlier = Path.of(System.getProperty("java.io.tmpdir")).resolve(journal.getFileName());
    Files.move(journal, earlier);
    agents.<Closeable>register(() -> DurableFiles.deleteTree(earlier));
    bucket.line().heal();

    startAgent("a");

    assertUnbrokenUpTo(put("after"));
    assertThat(earlier).isDirectoryNotContaining("glob:**.journal");
  }

  @Test
  void keepsChangesOfPrefixThroughStop() throws Exception {
    prefixSetting = "prefix: key";
    source.etcdctl("compact", Long.toString(stopDuringOutage()));
    bucket.line().heal();

    startAgent("a");

    assertUnbrokenUpTo(put("after"));
  }

  @Test
  void storesLastChangesOfDeadCluster() throws Exception {
    long last = stopDuringOutage();
    source.member(0).kill();
    bucket.line().heal();

    startAgent("a");

    awaitEnds(last);
  }

  @Test
  void keepsReplacedClusterOutOfOldLineage() throws Exception {
    long lastOfOld = stopDuringOutage();
    source.member(0).kill();
    DurableFiles.deleteTree(source.member(0).dataDir());
    source.member(0).start();
    source.awaitReady();
    long lastOfNew = 0;
    while (lastOfNew < lastOfOld + 3) {
      lastOfNew = put("foreign");
    }

    try (ChildProcess agent = AgentProcess.start(settings("a"))) {
      SOON.until(() -> agent.output().contains("the journal cannot be continued"));
      bucket.line().heal();

      awaitEnds(lastOfOld, lastOfNew);
    }
  }

  @Test
  void dropsJournalOnceAnotherAgentHasContinued() throws Exception {
    long last = stopDuringOutage();
    bucket.line().heal();
    startAgent("b");
    awaitEnds(last);

    startAgent("a");

    assertUnbrokenUpTo(put("after"));
  }

  @Test
  void keepsJournalWhenRecoveryTakesOver() throws Exception {
    startAgent("a");
    awaitEnds(put("in the base"));
    Lineage lineage = repository.lineages().get(0);
    SOON.until(
        () -> !JournalLocation.read(new RepositorySource(repository, lineage).notes()).isEmpty());
    bucket.line().cut();
    long last = writeUntilJournaled();
    assertThat(
            JournalLocation.read(new RepositorySource(repository, lineage).notes()).get(0).folder())
        .isEqualTo(journalFiles().get(0).getParent());
    source.member(0).kill();

    Writers.open(
            repository,
            lineage.clusterId(),
            WriterIdentity.ofRecovery(),
            TakeoverTimeout.FORCED,
            WriterSettings.DEFAULT)
        .close();
    bucket.line().heal();

    awaitEnds(last);
  }

  /** Returns the last revision, which only the journal and the cluster have. */
  private long stopDuringOutage() throws Exception {
    AgentDaemon agent = startAgent("a");
    awaitEnds(put("in the base"));
    awaitEnds(put("in the log"));
    bucket.line().cut();
    long last = writeUntilJournaled();
    agent.close();
    return last;
  }

  private void writeAndCompact(Map<Long, Instant> newestAt) throws Exception {
    long last = writeUntilJournaled();
    newestAt.put(last, Instant.now());
    source.etcdctl("compact", "--physical", Long.toString(last));
  }

  private long writeUntilJournaled() {
    long last = LongStream.range(0, 10).map(i -> put("waiting-" + i)).max().orElseThrow();
    // The copy may catch the first block half written.
    SOON.ignoreException(CorruptDataException.class).until(() -> journaledRevision() == last);
    return last;
  }

  /** Reads a copy, since the agent has the lock. */
  private long journaledRevision() throws IOException {
    Path copy = Files.createTempDirectory(folder, "copy");
    for (File file : journalFiles()) {
      Files.copy(file.toPath(), copy.resolve(file.getName()));
    }
    Optional<Journal> found = Journal.open(new JournalFolder(copy, bucket.keyset(), 0));
    if (found.isPresent()) {
      found.get().close();
    }
    return found.map(Journal::revision).orElse(0L);
  }

  private List<File> journalFiles() {
    return Streams.stream(
            com.google.common.io.Files.fileTraverser()
                .breadthFirst(folder.resolve("spool-a").toFile()))
        .filter(file -> file.getName().endsWith(".journal"))
        .toList();
  }

  private Map<LeaseId, LeaseState> leasesAt(long revision) throws Exception {
    LiveLeases leases = new LiveLeases();
    try (RevisionStream restored =
        new RepositorySource(repository, repository.lineages().get(0))
            .at(revision)
            .openAtBase(Reason.INITIAL)) {
      for (StreamItem item = restored.next();
          !(item instanceof StreamItem.End);
          item = restored.next()) {
        leases.take(item);
      }
    }
    return leases.live();
  }

  /** A gap would have brought a second base. */
  private void assertUnbrokenUpTo(long revision) throws IOException {
    awaitEnds(revision);
    SOON.untilAsserted(() -> assertThat(journalFiles()).isEmpty());
    assertThat(
            Iterables.getOnlyElement(RepositoryDescriber.describe(repository).lineages()).bases())
        .hasSize(1);
  }

  private void awaitEnds(Long... revisions) {
    SOON.untilAsserted(() -> assertThat(FlakyBucket.ends(repository)).containsExactly(revisions));
  }

  private long put(String value) {
    return KVGrpc.newBlockingStub(source.channel(0))
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value))
                .build())
        .getHeader()
        .getRevision();
  }

  @CanIgnoreReturnValue
  private AgentDaemon startAgent(String id) throws IOException {
    AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings(id), Map.of()));
    agents.<Closeable>register(agent::close);
    return agent;
  }

  private Path settings(String id) throws IOException {
    return Files.writeString(
        folder.resolve(id + ".yaml"),
        """
        agent-id: %s
        spool-directory: %s
        clusters:
          prod:
            source: {endpoints: %s}
            repository: %s
            %s
        """
            .formatted(
                id,
                folder.resolve("spool-" + id),
                source.endpoints(),
                bucket.flakySettings("prod"),
                prefixSetting));
  }
}
