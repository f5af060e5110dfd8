package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.notify.WebhookServer;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each agent has a state folder of its own, as on a machine of its own. */
@NullMarked
@Tag("slow")
final class RolledBackRepositoryTest {
  private static final ConditionFactory SOON = await().atMost(Duration.ofSeconds(50));

  private final Path folder;
  private final EtcdCluster etcd;
  private final WebhookServer hooks = new WebhookServer();
  private Path repository;

  RolledBackRepositoryTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    repository = folder.resolve("repository");
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
  }

  @AfterEach
  void stop() {
    try (hooks) {
      etcd.close();
    }
  }

  @Test
  void reportsRollbackUntilBackupHasCaughtUp() throws Exception {
    backUp("a");
    copy(repository, folder.resolve("older"));
    long lost = backUp("a");
    assertThat(seen("a").map(SeenEntry::revision)).contains(lost);
    assertThat(problems("a")).isEmpty();

    rollBack();
    assertThat(problems("a")).singleElement().asString().contains("revision " + lost);

    AgentDaemon agent = start("a");
    try (agent) {
      SOON.until(() -> !notices().isEmpty() && problems("a").isEmpty());
    }
    assertThat(notices()).singleElement().asString().contains("lodestone backup accept");
  }

  @Test
  void standbyAgentRemembersWhatAnotherHasStored() throws Exception {
    backUp("a");
    copy(repository, folder.resolve("older"));
    AgentDaemon writer = start("a");
    try (writer) {
      long lost = awaitStored(put());
      AgentDaemon standby = start("b");
      try (standby) {
        SOON.until(() -> seen("b").map(SeenEntry::revision).equals(Optional.of(lost)));
      }
      awaitStored(put());
    }
    assertThat(problems("b")).isEmpty();
    assertThat(notices()).isEmpty();

    rollBack();
    assertThat(problems("b")).singleElement().asString().contains("rolled back");
  }

  @Test
  void acceptsChangeToOlderRepositoryAtAnotherAddress() throws Exception {
    backUp("a");
    copy(repository, folder.resolve("older"));
    backUp("a");

    repository = folder.resolve("older");

    assertThat(problems("a")).isEmpty();
    backUp("a");
    assertThat(notices()).isEmpty();
  }

  private void rollBack() throws IOException {
    DurableFiles.deleteTree(repository);
    Files.move(folder.resolve("older"), repository);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> tree = Files.walk(from)) {
      for (Path path : tree.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }

  @CanIgnoreReturnValue
  private long backUp(String id) throws Exception {
    AgentDaemon agent = start(id);
    try (agent) {
      return awaitStored(put());
    }
  }

  @CanIgnoreReturnValue
  private long awaitStored(long revision) throws IOException {
    try (Repository opened = Repository.openOrCreate(ObjectStores.open(repository.toString()))) {
      SOON.untilAsserted(() -> assertThat(FlakyBucket.ends(opened)).containsExactly(revision));
    }
    return revision;
  }

  private long put() {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    return KVGrpc.newBlockingStub(etcd.channel(0)).put(put).getHeader().getRevision();
  }

  private List<String> notices() {
    return hooks.bodiesOf("hook").stream().filter(body -> body.contains("rolled_back")).toList();
  }

  private Optional<SeenEntry> seen(String id) throws IOException {
    return SeenEntries.in(folder.resolve(id)).find("file:" + repository, Optional.of("prod"));
  }

  private List<String> problems(String id) throws IOException {
    AgentSettings.Cluster cluster = AgentSettings.read(settings(id)).cluster(Optional.empty());
    return BackupStatus.of(cluster, Map.of(), SeenEntries.in(folder.resolve(id)), Clock.systemUTC())
        .problems()
        .stream()
        .map(BackupStatus.Remark::text)
        .toList();
  }

  private AgentDaemon start(String id) throws IOException {
    return AgentDaemon.start(
        new AgentConfigFile(
            settings(id), Map.of("STATE_DIRECTORY", folder.resolve(id).toString())));
  }

  private Path settings(String id) throws IOException {
    Path webhook = folder.resolve("webhook");
    Path file = folder.resolve(id + ".yaml");
    DurableFiles.replace(webhook, hooks.url("hook"));
    DurableFiles.replace(
        file,
        """
        agent-id: %s
        clusters:
          prod:
            source: {endpoints: %s}
            repository: %s
            flush-interval: 100ms
            notify: {webhook-file: %s}
        """
            .formatted(id, etcd.endpoints(), repository, webhook));
    return file;
  }
}
