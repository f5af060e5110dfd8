package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.cli.Cli;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.restore.BackupPoint;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.server.EmbeddedStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only members with the same restored state form a cluster, and no old member joins them. */
final class OneClusterTest {
  private static final List<String> NAMES = List.of("m1", "m2", "m3");

  @TempDir Path folder;

  @Test
  @Tag("slow")
  void givesLaterMembersTheStateOfTheFirst() throws Exception {
    EtcdCluster.Plan restored = plan("restored", 3);
    try (EtcdCluster old = plan("old", 1).start()) {
      old.etcdctl("put", "balance", "m1");
      backUp(old);
      restore(restored, "m1", repository()).succeeded();
      old.etcdctl("role", "add", "later");
      backUp(old);
      restore(restored, "m2", repository()).succeeded();
      old.etcdctl("put", "balance", "m3");
      backUp(old);
      assertThat(restore(restored, "m3", repository()).succeeded().err())
          .contains("leaving out 1 later revision");
    }

    try (EtcdCluster cluster = restored.start()) {
      cluster.etcdctl("put", "new", "write");
      for (int member = 0; member < 3; member++) {
        assertThat(ask(cluster, member, "get", "balance", "--print-value-only")).isEqualTo("m1\n");
        assertThat(ask(cluster, member, "role", "list")).isBlank();
      }
      backUp(cluster);
    }
    assertThat(Cli.run("backup", "get", "new", repository()).succeeded().out()).contains("write");
  }

  @Test
  void endsSameLeasesOnMembersWhileBackupGrows() throws Exception {
    EtcdCluster.Plan restored = plan("restored", 3);
    try (EtcdCluster old = plan("old", 1).start()) {
      takeLock(old);
      old.etcdctl("put", "key", "value");
      backUp(old);
      restore(restored, "m1", repository(), "--at=2").succeeded();
      takeLock(old);
      backUp(old);
    }

    restore(restored, "m2", repository(), "--at=2").succeeded();

    assertThat(ids(restored, "m2")).isEqualTo(ids(restored, "m1"));
  }

  @Test
  void refusesLaterMemberWithOtherPointOrData() throws Exception {
    EtcdCluster.Plan restored = plan("restored", 3);
    backUpLock();
    restore(restored, "m1", repository(), "--at=2").succeeded();

    Cli.Outcome newest = restore(restored, "m2", repository(), "--latest");
    Cli.Outcome unleased = restore(restored, "m2", repository(), "--at=2", "--drop-leased-keys");

    assertThat(List.of(newest, unleased)).noneMatch(outcome -> outcome.exitCode() == 0);
    assertThat(unleased.err()).contains("other data than m1");
    assertThat(restored.dataDir("m2")).doesNotExist();
    String command = newest.err().substring(newest.err().indexOf("lodestone restore ")).strip();
    Cli.run(command.replace("lodestone restore", "restore").replace("'", "").split(" "))
        .succeeded();
    assertThat(ids(restored, "m2")).isEqualTo(ids(restored, "m1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"put key other", "role add other", "lease grant 600"})
  void separatesMembersOfDifferentSnapshots(String change) throws Exception {
    try (EtcdCluster old = plan("old", 1).start()) {
      old.etcdctl("snapshot", "save", folder.resolve("first.db").toString());
      old.etcdctl(change.split(" "));
      old.etcdctl("snapshot", "save", folder.resolve("second.db").toString());
    }
    EtcdCluster.Plan restored = plan("restored", 3);
    String token = "--initial-cluster-token=named";

    restore(restored, "m1", snapshot("first.db"), token).succeeded();
    restore(restored, "m2", snapshot("first.db"), token).succeeded();
    restore(restored, "m3", snapshot("second.db"), token).succeeded();

    assertThat(ids(restored, "m1"))
        .isEqualTo(ids(restored, "m2"))
        .doesNotContainAnyElementsOf(ids(restored, "m3"));
  }

  @Test
  @Tag("slow")
  void keepsOldMemberOut() throws Exception {
    EtcdCluster.Plan plan = plan("cluster", 3).token("etcd-cluster");
    try (EtcdCluster old = plan.start()) {
      old.etcdctl("put", "config", "good");
      old.etcdctl("put", "config", "bad");
      backUp(old);
    }
    Path all = folder.resolve("all");
    Cli.run("restore", repository(), "--at=2", "--data-dir=" + all).succeeded();
    for (String name : List.of("m1", "m2")) {
      DurableFiles.deleteTree(plan.dataDir(name));
      Files.move(all.resolve(name), plan.dataDir(name));
    }
    assertThat(ids(plan, "m1")).doesNotContainAnyElementsOf(ids(plan, "m3"));

    try (EtcdCluster mixed = plan.startWithoutWaiting()) {
      mixed.awaitReady(0);
      await()
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(mixed.member(2).log()).contains("cluster ID mismatch"));
      assertThat(ask(mixed, 0, "get", "config", "--print-value-only")).isEqualTo("good\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "0", "5000"})
  void givesSecondRestoreOfSameBackupOtherIds(String bump) throws Exception {
    backUpLock();
    EtcdCluster.Plan plan = plan("restored", 3);
    List<String> seen = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      for (String name : NAMES) {
        restore(plan, name, repository(), "--bump-revision=" + bump).succeeded();
        assertThat(ids(plan, name)).isEqualTo(ids(plan, "m1"));
      }
      seen.addAll(ids(plan, "m1"));
      DurableFiles.deleteTree(folder.resolve("restored"));
    }
    for (int round = 0; round < 2; round++) {
      String root = "--data-dir=" + folder.resolve("restored");
      Cli.run("restore", repository(), members(plan), root, "--bump-revision=" + bump).succeeded();
      seen.addAll(ids(plan, "m1"));
      DurableFiles.deleteTree(folder.resolve("restored"));
    }

    assertThat(seen).hasSize(12).doesNotHaveDuplicates();
  }

  @Test
  void refusesTokenOfOldClusterUnlessAccepted() throws Exception {
    EtcdCluster.Plan plan = plan("old", 1).token("old");
    try (EtcdCluster old = plan.start()) {
      backUp(old);
      old.etcdctl("snapshot", "save", folder.resolve("old.db").toString());
    }
    List<String> oldIds = ids(plan, "m1");
    DurableFiles.deleteTree(plan.dataDir("m1"));

    for (String source : List.of(repository(), snapshot("old.db"))) {
      Cli.Outcome refused = restore(plan, "m1", source, "--initial-cluster-token=old");
      assertThat(refused.exitCode()).isNotZero();
      assertThat(refused.err()).contains("--accept old-members");
      assertThat(plan.dataDir("m1")).doesNotExist();

      restore(plan, "m1", source, "--initial-cluster-token=old", "--accept=old-members")
          .succeeded();
      assertThat(ids(plan, "m1")).isEqualTo(oldIds);
      DurableFiles.deleteTree(plan.dataDir("m1"));
    }
  }

  @Test
  void givesStoresOfSamePointOneRevision() throws Exception {
    backUpLock();

    assertThat(NAMES)
        .map(name -> Cli.report("restore", repository(), "--store-dir=" + folder.resolve(name)))
        .map(report -> report.path("revision").asLong())
        .containsOnly(1_000_003L);
  }

  /** As in the operator, whose Jobs choose the ids and record nothing. */
  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void continuesBackupOfClusterThatOtherProcessesRestored(long revision) throws Exception {
    backUpLock();
    BackupRepository backup = RestoreSource.repository(folder.resolve("repository").toString());
    BackupPoint point = backup.locateForNewCluster(RecoveryTarget.of(revision), Assertions::fail);
    EtcdCluster.Plan plan = plan("restored", 1);
    ClusterSpec members = InitialCluster.parse("m1=" + plan.peerUrls().get("m1"));
    Restore.from(backup.withoutRecording())
        .at(revision)
        .into(RestoreTarget.dataDirectory(plan.dataDir("m1"), "m1", members))
        .withBump(RevisionBump.of(backup.reserveBump(point, Assertions::fail)))
        .run();

    try (EtcdCluster restored = plan.start()) {
      restored.etcdctl("put", "new", "write");
      backUp(restored);
    }

    assertThat(backup.locate(RecoveryTarget.NEWEST, Assertions::fail).revision())
        .isEqualTo(1_000_004);
  }

  @Test
  void continuesBackupOfRestoredStoreUnderItsNewId() throws Exception {
    writeToStoreAndBackUp(folder.resolve("old"), "first", "second");
    Cli.run("restore", repository(), "--at=2", "--store-dir=" + folder.resolve("new")).succeeded();

    writeToStoreAndBackUp(folder.resolve("new"), "third");

    BackupRepository backup = RestoreSource.repository(folder.resolve("repository").toString());
    assertThat(backup.locate(RecoveryTarget.NEWEST, Assertions::fail).revision())
        .isEqualTo(1_000_004);
  }

  private void writeToStoreAndBackUp(Path dataDir, String... keys) throws Exception {
    try (EmbeddedStore store = EmbeddedStore.builder().dataDir(dataDir).start()) {
      String endpoints = "--endpoints=" + store.endpoint();
      for (String key : keys) {
        Cli.run("ctl", "put", key, "value", endpoints).succeeded();
      }
      Cli.run("backup", "snapshot", endpoints, repository()).succeeded();
    }
  }

  private EtcdCluster.Plan plan(String name, int members) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name))
        .members(members)
        .flags("--unsafe-no-fsync", "--heartbeat-interval=50", "--election-timeout=500");
  }

  /** Backs up a leased key at revision 2, and another key at revision 3. */
  private void backUpLock() throws Exception {
    try (EtcdCluster old = plan("old", 1).start()) {
      takeLock(old);
      old.etcdctl("put", "key", "value");
      backUp(old);
    }
  }

  private static void takeLock(EtcdCluster cluster) throws Exception {
    String lease = cluster.etcdctl("lease", "grant", "600").split(" ", 3)[1];
    cluster.etcdctl("put", "lock", "held", "--lease", lease);
  }

  private void backUp(EtcdCluster cluster) {
    Cli.run("backup", "snapshot", "--endpoints=" + cluster.endpoints().get(0), repository())
        .succeeded();
  }

  private String repository() {
    return "--repository=" + folder.resolve("repository");
  }

  private String snapshot(String name) {
    return "--from-snapshot-file=" + folder.resolve(name);
  }

  private static String members(EtcdCluster.Plan plan) {
    return plan.peerUrls().entrySet().stream()
        .map(Object::toString)
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  private static Cli.Outcome restore(EtcdCluster.Plan plan, String name, String... options) {
    List<String> words = new ArrayList<>(List.of("restore", members(plan), "--name=" + name));
    words.add("--data-dir=" + plan.dataDir(name));
    words.addAll(List.of(options));
    return Cli.run(words.toArray(String[]::new));
  }

  /** Returns the ids of all members, as the data directory of one has them. */
  private static List<String> ids(EtcdCluster.Plan plan, String name) throws Exception {
    return Restore.from(RestoreSource.memberDirectory(plan.dataDir(name)))
        .recordedMembers()
        .members()
        .stream()
        .map(MemberList.Entry::id)
        .sorted()
        .toList();
  }

  private static String ask(EtcdCluster cluster, int member, String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of(cluster.release().etcdctl().toString()));
    words.add("--endpoints=" + cluster.endpoints().get(member));
    words.addAll(List.of(arguments));
    return ProgramRunner.run(words);
  }
}
