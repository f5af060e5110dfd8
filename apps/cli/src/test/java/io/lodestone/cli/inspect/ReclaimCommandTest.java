package io.lodestone.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.inspect.space.Reclaim;
import io.lodestone.inspect.space.ReclaimPlan;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.server.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code reclaim} on clusters that have really run into their quota. */
@Tag("slow")
final class ReclaimCommandTest {
  private static final long QUOTA_BYTES = 4 << 20;
  private static final String QUOTA = "--quota-backend-bytes=" + QUOTA_BYTES;

  /** The tests expect the leader of the plan to stay, even if the machine stalls for a second. */
  private static final String STEADY_LEADER = "--election-timeout=4000";

  private static final EtcdRelease ETCD = EtcdRelease.of(System.getProperty("reclaim.etcd", "3.5"));

  @TempDir Path folder;

  @Test
  void stockEtcdTakesWritesAgainThoughOnlyOneMemberIsNamed() throws Exception {
    try (EtcdCluster etcd =
        EtcdCluster.of(ETCD, folder).members(3).flags(QUOTA, STEADY_LEADER).start()) {
      String first = etcd.endpoints().get(0);
      reclaimsThreeMembers(first);

      etcd.member(2).kill();
      Cli.Outcome refused = reclaim(first, "--yes");
      assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(refused.err()).doesNotContain("defragmenting");
    }
  }

  @Test
  void ourStoreTakesWritesAgain() throws Exception {
    try (EmbeddedCluster store =
        EmbeddedCluster.of(3).folder(folder).flags(QUOTA, STEADY_LEADER).start()) {
      reclaimsThreeMembers(store.endpoints()[0]);
    }
  }

  private void reclaimsThreeMembers(String endpoint) throws IOException {
    assertThat(Reclaim.of(ClientOptions.of(endpoint)).isAbove(50)).isFalse();
    assertThat(reclaim(endpoint, "--above 50 --yes").succeeded().err()).contains("Nothing to do");
    fill(endpoint);
    assertThat(Reclaim.of(ClientOptions.of(endpoint)).isAbove(50)).isTrue();

    Cli.Outcome plan = reclaim(endpoint, "--dry-run").succeeded();
    assertThat(plan.err()).contains("No backup of this cluster is known");
    assertThat(plan.json().path("members"))
        .hasSize(3)
        .allMatch(member -> member.path("quota").asLong() == QUOTA_BYTES);
    assertThat(reclaim(endpoint, "--above 50").err()).contains("the plan was not confirmed");
    assertThatThrownBy(() -> put(endpoint, "key")).hasMessageContaining("space exceeded");

    Cli.Outcome done = reclaim(endpoint, "--yes").succeeded();
    String leader = done.json().path("members").path(2).path("name").asText();
    assertThat(done.err())
        .containsSubsequence(
            "compacting",
            "transferring leadership from " + leader,
            "defragmenting " + leader,
            "disarming");
    assertThat(done.json().path("members"))
        .allMatch(member -> member.path("sizeAfter").asLong() < QUOTA_BYTES / 4);
    put(endpoint, "key");
  }

  @Test
  void historyThatTheBackupLacksStays() throws Exception {
    String repository = "file:" + folder.resolve("repository");
    try (EtcdCluster etcd = EtcdCluster.of(ETCD, folder.resolve("etcd")).flags(QUOTA).start()) {
      String endpoint = etcd.endpoints().get(0);
      put(endpoint, "key");
      Backup.of(endpoint, repository).untilCaughtUp().run();
      fill(endpoint);

      JsonNode plan = reclaim(endpoint, "--dry-run --repository " + repository).succeeded().json();
      assertThat(plan.path("compactAt").asLong()).isEqualTo(2);
      Cli.Outcome held = reclaim(endpoint, "--yes --repository " + repository);
      assertThat(held.err()).contains("The backup ends at revision 2");
      assertThat(etcd.etcdctl("get", "key", "--rev=2", "--keys-only")).contains("key");

      fill(endpoint);
      Backup.of(endpoint, repository).untilCaughtUp().run();
      JsonNode done = reclaim(endpoint, "--yes --repository " + repository).succeeded().json();
      assertThat(done.path("compactAt")).isEqualTo(done.path("revision"));
      assertThat(done.path("disarmed").asBoolean()).isTrue();
    }
  }

  @Test
  void currentKeysAboveTheQuotaLeaveTheAlarm() throws Exception {
    EtcdCluster.Plan plan = EtcdCluster.of(ETCD, folder);
    String endpoint = plan.endpoints().get(0);
    try (EtcdCluster etcd = plan.start()) {
      IntStream.range(0, 60).forEach(i -> put(endpoint, "key" + i));
      assertThat(etcd.etcdctl("alarm", "list")).isEmpty();
    }
    try (EtcdCluster etcd = plan.flags(QUOTA).start()) {
      fill(endpoint);

      Cli.Outcome full = reclaim(endpoint, "--yes");
      assertThat(full.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(full.err())
          .contains(
              "the current keys alone exceed the quota", "of a quota of 4.0 MiB", "inspect keys");
      assertThat(etcd.etcdctl("alarm", "list")).contains("NOSPACE");

      etcd.etcdctl("del", "--prefix", "key");
      reclaim(endpoint, "--yes").succeeded();
      put(endpoint, "key");
    }
  }

  @Test
  void refusesBackupThatItsKeysetCannotRead() throws Exception {
    String repository = " --repository " + folder.resolve("repository") + " --keyset ";
    Path own = folder.resolve("own.json");
    Path other = folder.resolve("other.json");
    Cli.run("backup", "keygen", "--file", own.toString()).succeeded();
    Cli.run("backup", "keygen", "--file", other.toString()).succeeded();
    try (EtcdCluster etcd = EtcdCluster.of(ETCD, folder.resolve("etcd")).start()) {
      String endpoint = etcd.endpoints().get(0);
      IntStream.range(0, 3).forEach(i -> put(endpoint, "key"));
      Cli.run(Cli.words("backup snapshot --endpoints " + endpoint + repository + own)).succeeded();
      String reclaim = "reclaim --yes --keep-revisions 0 --endpoints " + endpoint + repository;

      assertThat(Cli.run(Cli.words(reclaim + other)).exitCode()).isEqualTo(ExitCodes.FAILED);

      assertThat(etcd.etcdctl("get", "key", "--rev=2", "--keys-only")).contains("key");
      Cli.run(Cli.words(reclaim + own)).succeeded();
    }
  }

  @Test
  void waitsForBackupOfSettingsAndRefusesIfItCannotBeRead() throws Exception {
    Path repository = folder.resolve("repository");
    Path settings = folder.resolve("agent.yaml");
    SettingsLocation machine = new SettingsLocation(Map.of(), folder);
    try (EtcdCluster etcd = EtcdCluster.of(ETCD, folder.resolve("etcd")).start()) {
      String endpoint = etcd.endpoints().get(0);
      put(endpoint, "key");
      Backup.of(endpoint, "file:" + repository).untilCaughtUp().run();
      IntStream.range(0, 3).forEach(i -> put(endpoint, "key"));
      String[] reclaim =
          Cli.words("reclaim -o json --yes --keep-revisions 0 --endpoints " + endpoint);

      Files.writeString(settings, "clusters: [");
      assertThat(Cli.run(machine, reclaim).err())
          .contains("nothing was changed", "--ignore-backup");

      Files.writeString(
          settings,
          "clusters: {prod: {source: {endpoints: '%s'}, repository: '%s'}}"
              .formatted(endpoint, repository));
      Path away = Files.move(repository, folder.resolve("away"));
      assertThat(Cli.run(machine, reclaim).exitCode()).isEqualTo(ExitCodes.FAILED);

      Files.move(away, repository);
      assertThat(Cli.run(machine, reclaim).succeeded().json().path("compactAt").asLong())
          .isEqualTo(2);
      assertThat(etcd.etcdctl("get", "key", "--rev=2", "--keys-only")).contains("key");

      JsonNode ignored =
          reclaim(endpoint, "--yes --keep-revisions 0 --ignore-backup").succeeded().json();
      assertThat(ignored.at("/harms/0/kind").asText()).isEqualTo("backup-gap");
    }
  }

  @Test
  void refusesPlanOfAnotherCluster() throws Exception {
    try (EtcdCluster planned = EtcdCluster.of(ETCD, folder.resolve("planned")).start();
        EtcdCluster other = EtcdCluster.of(ETCD, folder.resolve("other")).start()) {
      ReclaimPlan plan = Reclaim.of(ClientOptions.of(planned.endpoints().get(0))).plan();
      Reclaim moved = Reclaim.of(ClientOptions.of(other.endpoints().get(0)));

      assertThatThrownBy(() -> moved.run(plan, Consent.NONE))
          .hasMessageContaining("the plan is for " + plan.cluster());
    }
  }

  private static Cli.Outcome reclaim(String endpoint, String options) {
    return Cli.run(Cli.words("reclaim -o json --endpoints " + endpoint + " " + options));
  }

  private static void fill(String endpoint) {
    assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(i -> put(endpoint, "key")))
        .hasMessageContaining("space exceeded");
  }

  private static void put(String endpoint, String key) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[100_000]))
            .build();
    try (EtcdConnection connection = EtcdConnection.open(ClientOptions.of(endpoint))) {
      PutResponse unused = connection.write(KVGrpc.getPutMethod(), put);
    }
  }
}
