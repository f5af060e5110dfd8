package io.lodestone.backup.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.backup.StopCondition;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.RevisionBump;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdMember;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a running agent says and does when its backup is harmed, or its cluster is. */
@Tag("slow")
@Tag("ci")
final class AgentDamageTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir Path folder;

  private RunningDaemon agent(EtcdCluster source, String... clusters) throws IOException {
    List<String> lines = new ArrayList<>(List.of("clusters:"));
    for (String name : clusters) {
      lines.add(
          String.format(
              Locale.ROOT,
              "  %s: {source: {endpoints: %s}, flush-interval: 100ms, repository: %s}",
              name,
              source.endpoints(),
              folder.resolve(name)));
    }
    return new RunningDaemon(folder, "agent", lines.toArray(String[]::new));
  }

  private static long put(EtcdCluster cluster, String key) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    return KVGrpc.newBlockingStub(cluster.channel(0)).put(put).getHeader().getRevision();
  }

  private static String finding(String cluster, BackupVerdict.Kind kind) {
    return "lodestone_agent_backup_finding{cluster=\""
        + cluster
        + "\",kind=\""
        + kind.label()
        + "\"}";
  }

  private List<Path> files(String repository, String part) throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve(repository))) {
      return all.filter(Files::isRegularFile)
          .filter(file -> file.toString().contains(part))
          .sorted()
          .toList();
    }
  }

  @Test
  void lostObjectsAreReportedAndHealedByANewBase() throws Exception {
    String[] names = {"base-deleted", "segment-cut", "emptied"};
    try (EtcdCluster source =
            EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        RunningDaemon agent = agent(source, names)) {
      for (String key : List.of("a", "b", "c")) {
        long revision = put(source, key);
        Stream.of(names).forEach(name -> agent.awaitDurable(name, revision));
      }
      Stream.of(names)
          .forEach(
              name ->
                  agent.awaitMetric(
                      "lodestone_agent_restorable_revision{cluster=\"" + name + "\"}", 1));

      Files.delete(files("base-deleted", "/log/").get(1));
      Path segment = files("segment-cut", "/log/").get(2);
      Files.delete(segment);
      Files.writeString(segment, "LODELOG");
      for (Path file : files("emptied", "")) {
        Files.deleteIfExists(file);
      }

      long last = put(source, "d");
      for (String name : names) {
        await().atMost(MINUTE).untilAsserted(() -> assertRestoredFromANewLog(name, last));
      }
      for (String name : List.of("base-deleted", "segment-cut")) {
        agent.awaitMetric(finding(name, BackupVerdict.Kind.RESTARTED), 1);
        assertThat(agent.metric("lodestone_agent_damage_found_total{cluster=\"" + name + "\"}"))
            .hasValue(1);
        assertThat(agent.get("/health").body())
            .containsPattern(name + " writing: lineage \\S+-1 was found damaged");
      }
    }
  }

  private void assertRestoredFromANewLog(String name, long revision) {
    assertThatCode(
            () -> {
              try (Repository repository =
                  Repository.open(ObjectStores.open(folder.resolve(name).toString()))) {
                Lineage lineage =
                    new LineageResolver(repository, Clock.systemUTC())
                        .toRestore(RecoveryTarget.NEWEST)
                        .lineage();
                assertThat(
                        RepositoryVerifier.verify(repository, lineage, VerifyReport.Progress.NONE)
                            .problems())
                    .isEmpty();
                assertThat(
                        new BackupContents(repository, lineage, folder)
                            .get(ByteString.copyFromUtf8("d"), revision))
                    .isPresent();
              }
            })
        .doesNotThrowAnyException();
  }

  @Test
  void aBaseThatIsDueWhenTheClusterComesBackEmptyBeginsTheNextLineage() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    String repository = folder.resolve("prod").toString();
    try (EtcdCluster lost = plan.start()) {
      put(lost, "a");
      lost.etcdctl("compact", Long.toString(put(lost, "b")));
      OneCapture.run(lost, repository, Duration.ZERO, StopCondition.BASE);
      lost.member(0).kill();
      DurableFiles.deleteTree(lost.member(0).dataDir());
    }
    try (EtcdCluster empty = plan.start();
        RunningDaemon agent =
            new RunningDaemon(
                folder,
                "agent",
                "clusters:",
                "  prod: {source: {endpoints: "
                    + empty.endpoints()
                    + "}, repository: "
                    + repository
                    + ", schedules: {base: '* * * * * ?'}}")) {
      agent.awaitMetric(finding("prod", BackupVerdict.Kind.DATA_LOST), 1);
      assertThat(agent.metric("lodestone_agent_failures_total{cluster=\"prod\"}")).hasValue(0);
    }
  }

  @Test
  void endsLossOnceDataAreRestoredUnderSameId() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    String lost = finding("prod", BackupVerdict.Kind.DATA_LOST);
    try (EtcdCluster etcd = plan.start();
        RunningDaemon agent = agent(etcd, "prod")) {
      EtcdMember member = etcd.member(0);
      ClusterSpec same =
          InitialCluster.parse(plan.token(), List.of(member.name() + "=" + member.peerUrl()));
      for (RevisionBump bump : List.of(RevisionBump.NONE, RevisionBump.AUTO)) {
        etcd.awaitReady();
        agent.awaitDurable("prod", put(etcd, "key"));
        member.kill();
        DurableFiles.deleteTree(member.dataDir());
        member.start();
        agent.awaitMetric(lost, 1);

        member.kill();
        DurableFiles.deleteTree(member.dataDir());
        Restore.from(RestoreSource.repository(folder.resolve("prod").toString()))
            .into(RestoreTarget.dataDirectory(member.dataDir(), member.name(), same).withExactIds())
            .withBump(bump)
            .run();
        member.start();
        Awaitility.await()
            .atMost(Duration.ofSeconds(90))
            .untilAsserted(() -> assertThat(agent.metric(lost)).hasValue(0));
      }
    }
  }

  @Test
  void aClusterThatCameBackEmptyOrIsFencedIsAProblem() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    try (EtcdCluster lost = plan.start();
        RunningDaemon agent = agent(lost, "prod")) {
      put(lost, "a");
      agent.awaitDurable("prod", put(lost, "b"));
      agent.awaitMetric("lodestone_agent_restorable_revision{cluster=\"prod\"}", 1);
      assertThat(agent.get("/health").body()).isEqualTo("prod writing\n");
      assertThat(agent.get("/health?verbose").body())
          .startsWith("prod writing: can be restored up to revision ");

      lost.member(0).kill();
      DurableFiles.deleteTree(lost.member(0).dataDir());
      try (EtcdCluster empty = plan.start()) {
        agent.awaitMetric(finding("prod", BackupVerdict.Kind.DATA_LOST), 1);
        assertThat(agent.get("/health").statusCode()).isEqualTo(503);
        assertThat(agent.get("/health").body())
            .startsWith("prod problem: the cluster has lost data: its revision fell from 3 to 1");

        MaintenanceGrpc.MaintenanceBlockingStub member =
            MaintenanceGrpc.newBlockingStub(empty.channel(0));
        long id = member.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
        AlarmRequest fence =
            AlarmRequest.newBuilder()
                .setAction(AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.CORRUPT)
                .setMemberID(id)
                .build();
        assertThat(member.alarm(fence).getAlarmsList()).hasSize(1);
        agent.awaitMetric(finding("prod", BackupVerdict.Kind.SOURCE_FENCED), 1);
      }
    }
  }
}
