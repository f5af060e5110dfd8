package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.backup.status.BackupStatus;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.json.JsonMappers;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After {@code init}, commands find cluster, repository and key by themselves. */
@Tag("slow")
final class NamedClusterCommandsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path folder;

  private final Map<String, String> environment = new HashMap<>();
  private EtcdCluster etcd;

  @BeforeEach
  void start() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
    etcd.etcdctl("put", "/greeting", "hello");
  }

  @AfterEach
  void stop() {
    etcd.close();
  }

  private Cli.Outcome run(String line, String... more) {
    return Cli.run(new SettingsLocation(environment, folder.resolve("etc")), Cli.words(line, more));
  }

  private Cli.Outcome init(String... more) {
    String line = "init --cluster prod --endpoints " + etcd.endpoints().get(0) + " " + backups();
    return run(line, more);
  }

  private Path backups() {
    return folder.resolve("backups");
  }

  private Path settings() {
    return folder.resolve("etc/agent.yaml");
  }

  @Test
  void drillsWithEtcdBinaryOfSettingsAndSaysSo() throws Exception {
    assertThat(init("--etcd-binary", folder.resolve("missing").toString()).err())
        .contains("not an executable etcd");
    init("--etcd-binary", etcd.release().etcd().toString()).succeeded();
    String withEtcd = "with stock etcd " + etcd.release().version();
    assertThat(run("status").out()).contains(withEtcd);

    String plainDrill =
        "restore drill --repository "
            + backups()
            + " --keyset "
            + folder.resolve("etc/prod.keyset.json");
    run(plainDrill).succeeded();
    assertThat(run("status").out()).contains("without stock etcd");
    run("restore drill").succeeded();
    assertThat(run("backup describe").out()).contains(withEtcd);

    run(plainDrill).succeeded();
    Files.writeString(
        settings(), Files.readString(settings()).replace("daily at 05:00", "every 2s"));
    try (AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings(), Map.of()))) {
      assertThat(agent.statusAddress()).isEmpty();
      await().atMost(PATIENCE).until(() -> run("status -o json").out().contains("provedWithEtcd"));
    }
  }

  @Test
  void aMassDeletionIsReportedWithTheCommandThatUndoesIt() throws Exception {
    Path told = folder.resolve("told");
    Path program = Files.writeString(folder.resolve("tell"), "#!/bin/sh\ncat >>" + told + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    assertThat(init("--notify-command", program.toString()).succeeded().err())
        .contains("created a key", "its hash equals the cluster's", "off this machine");
    assertThat(told).content().contains("\"event\":\"test\"");

    try (AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings(), Map.of()));
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      assertThat(agent.statusAddress()).isEmpty();
      for (int i = 0; i < 30; i++) {
        cluster.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("/app/" + i)).build());
      }
      etcd.etcdctl("del", "--prefix", "/app/");
      await().atMost(PATIENCE).until(() -> Files.readAllLines(told).size() == 2);
      JsonNode message = JsonMappers.plain().readTree(Files.readAllLines(told).get(1));
      assertThat(message.get("text").asText())
          .startsWith("30 of 30 keys that begin with /app/ were deleted; revision 32,")
          .contains("is kept until");

      String command = message.get("command").asText();
      assertThat(command).endsWith(" --at 'before deletion from 33'");
      run(command.replaceAll("^lodestone | '[^']*'$", ""), "before deletion from 33").succeeded();

      assertThat(etcd.etcdctl("get", "--prefix", "/app/", "--keys-only").lines())
          .filteredOn(line -> !line.isEmpty())
          .hasSize(30);
      assertThat(run("status").succeeded().out())
          .startsWith("prod: can be restored ")
          .contains(
              "Test restore passed ", "warning: many keys were deleted", "revision 32 has them");
      assertThat(run("status --quiet").succeeded().out()).isEmpty();
      assertThat(run("backup snapshot -o json").succeeded().json().get("durableRevision").asLong())
          .as("the agent takes the base")
          .isEqualTo(cluster.revision());
    }
    run("backup mark --keep 32").succeeded();
    assertThat(run("status").succeeded().out())
        .as("it is a person's now")
        .doesNotContain("warning");
  }

  @Test
  void theCommandLineWinsAndOneThatIsCompleteReadsNoSettings() throws Exception {
    init().succeeded();
    Cli.Outcome found = run("backup get /greeting").succeeded();
    assertThat(found.out()).contains("hello");
    assertThat(found.err()).contains("using cluster prod of " + settings());
    run("inspect health backup --cluster prod").succeeded();
    run("restore --output-file", folder.resolve("state.db").toString()).succeeded();
    run("backup copy --to", folder.resolve("copy").toString()).succeeded();
    assertThat(run("backup get /greeting --repository " + backups()).err())
        .as("the key is not taken")
        .contains("encrypted");

    Files.writeString(
        settings(),
        "  test: {repository: " + folder.resolve("none") + "}\n",
        StandardOpenOption.APPEND);
    assertThat(run("backup get /greeting").err())
        .contains("several clusters", "prod, test (--cluster)");
    assertThat(run("backup list --cluster prd").err()).contains("has no cluster prd");
    Cli.Outcome status = run("status");
    assertThat(status.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(status.out()).contains("prod: can be restored", "test: its backup cannot be read");
    environment.put("LODESTONE_CLUSTER", "prod");
    run("backup get /greeting").succeeded();

    Files.writeString(settings(), "{damaged");
    run("backup list --repository " + backups()).succeeded();
    environment.put("LODESTONE_REPOSITORY", backups().toString());
    run("backup list").succeeded();
  }

  @Test
  void aSetupThatFailsLeavesNoSettingsAndNoneReplacesSettingsOrAKey() throws Exception {
    Cli.Outcome untold = init("--slack", "http://127.0.0.1:" + FreePorts.take() + "/s3cret");
    assertThat(untold.err()).contains("via slack failed").doesNotContain("s3cret");
    assertThat(settings()).doesNotExist();
    Path keyset = folder.resolve("etc/prod.keyset.json");
    String key = Files.readString(keyset);

    init().succeeded();

    assertThat(keyset).hasContent(key);
    assertThat(Files.getPosixFilePermissions(keyset))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    String written = Files.readString(settings());
    assertThat(init().succeeded().err()).contains("only does what is left", "off this machine now");
    assertThat(init("--keep", "daily for 3 d").err())
        .contains("already contains settings", "retention");
    assertThat(init("--no-encryption").err()).contains("already contains settings", "encryption");
    assertThat(init("--ping", "http://127.0.0.1:1/s3cret").err())
        .contains("already contains settings", "ping")
        .doesNotContain("s3cret");
    assertThat(Files.readString(settings())).isEqualTo(written);
    assertThat(keyset).hasContent(key);
    assertThat(init("--config", folder.resolve("other/agent.yaml").toString()).err())
        .contains("a new key could not read");
    assertThat(run("backup agent --check -o json").succeeded().json().get("schedules")).hasSize(6);
  }

  @Test
  void addsSecondClusterWithItsOwnKeyAndLogin() throws Exception {
    init().succeeded();
    Files.writeString(settings(), Files.readString(settings()) + "# ours\nagent-id: one\n");
    String before = Files.readString(settings());
    String add = "init --etcd-binary none " + folder.resolve("second") + " --endpoints ";
    try (EtcdCluster second =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("small"))
            .rootPassword("s3cret")
            .start()) {
      String small = add + second.endpoints().get(0);

      assertThat(run(small).err()).contains("already contains settings", "(--cluster)");
      assertThat(run(add + etcd.endpoints().get(0), "--cluster=small").err())
          .contains("already, as prod");
      assertThat(run(small, "--cluster=small").err()).contains("--user and --password-file");
      assertThat(settings()).hasContent(before);

      String[] named = {"--cluster=small", "--user=root:s3cret"};
      assertThat(run(small, named).succeeded().err())
          .contains("created a key", "restored it in a drill");
      assertThat(run(small, named).succeeded().err()).contains("only does what is left");

      assertThat(settings())
          .content()
          .startsWith(before.substring(0, before.indexOf("# ours")))
          .endsWith("# ours\nagent-id: one\n")
          .contains("small.keyset.json", "small.password")
          .doesNotContain("s3cret");
      run("backup snapshot --cluster small").succeeded();
      assertThat(run("status").succeeded().out()).contains("prod: can be", "small: can be");
    }
  }

  @Test
  void createsMissingRepositoryOnlyIfSettingsAllowIt() throws Exception {
    init().succeeded();
    Files.move(backups(), folder.resolve("unmounted"));

    Cli.Outcome refused = run("backup snapshot");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("not mounted", "create-repository: true");
    assertThat(backups()).doesNotExist();
    Files.writeString(
        settings(),
        Files.readString(settings())
            .replace("create-repository: false", "create-repository: true"));
    run("backup snapshot").succeeded();
  }

  @Test
  void overwritesKeysOfAnotherClusterOnlyIfItIsNamed() throws Exception {
    init().succeeded();
    String restore = "restore keys --prefix / --overwrite --delete-extra --at 2";
    etcd.etcdctl("put", "/greeting", "changed");
    run(restore).succeeded();
    assertThat(etcd.etcdctl("get", "/greeting")).contains("hello");

    try (EtcdCluster other =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other")).token("other").start()) {
      other.etcdctl("put", "/own", "stays");
      String address = other.endpoints().get(0);
      Files.writeString(
          settings(), Files.readString(settings()).replace(etcd.endpoints().get(0), address));

      Cli.Outcome refused = run(restore);

      assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
      assertThat(refused.err()).contains("not known to be a backup of", "--endpoints");
      assertThat(other.etcdctl("get", "--prefix", "/")).contains("stays").doesNotContain("hello");
      run(restore, "--cluster", "prod", "--endpoints", address).succeeded();
      assertThat(other.etcdctl("get", "--prefix", "/")).contains("hello").doesNotContain("stays");
    }
  }

  @Test
  void overwritesKeysOfClusterThatContinuesTheBackup() throws Exception {
    init().succeeded();
    String first = run("backup snapshot -o json").succeeded().json().get("lineage").asText();
    try (Restored restored =
        Restored.startWith(
            etcd.release(),
            folder.resolve("restored"),
            "--repository=" + backups(),
            "--keyset=" + folder.resolve("etc/prod.keyset.json"))) {
      EtcdCluster successor = restored.cluster();
      Files.writeString(
          settings(),
          Files.readString(settings())
              .replace(etcd.endpoints().get(0), successor.endpoints().get(0)));
      successor.etcdctl("put", "/greeting", "spoiled");
      run("backup snapshot").succeeded();

      run("restore keys /greeting --overwrite --lineage", first).succeeded();

      assertThat(successor.etcdctl("get", "/greeting")).contains("hello");
    }
  }

  @Test
  void reportsKeysetThatCannotDecryptBackup() throws Exception {
    init().succeeded();
    Path keyset = folder.resolve("etc/prod.keyset.json");
    Files.delete(keyset);
    run("backup keygen --file", keyset.toString()).succeeded();

    Cli.Outcome status = run("status");

    assertThat(status.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(status.out()).contains("but the keyset has").doesNotContain("can be restored");
  }

  @Test
  void marksPresentOnlyOnceBackupHasReachedIt() throws Exception {
    init().succeeded();
    etcd.etcdctl("put", "/greeting", "changed");

    Cli.Outcome refused = run("backup mark --at now");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("ends at revision 2", "no agent");
    Files.writeString(settings(), "    flush-interval: 3s\n", StandardOpenOption.APPEND);
    try (AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings(), Map.of()))) {
      assertThat(agent.statusAddress()).isEmpty();
      await().atMost(PATIENCE).until(() -> run("backup get /greeting").out().contains("changed"));
      etcd.etcdctl("put", "/greeting", "changed again");

      JsonNode mark = run("backup mark --at now -o json").succeeded().json();

      assertThat(mark.get("markedRevision").asLong()).isEqualTo(4);
    }
  }

  @Test
  void aBackupThatHasStoppedIsAProblem() throws Exception {
    init().succeeded();
    Files.writeString(
        settings(),
        "    flush-interval: 1ms\n    idle-interval: 1ms\n    notify: {after: 2ms}\n",
        StandardOpenOption.APPEND);

    Cli.Outcome status = run("status --quiet -o json");

    assertThat(status.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(status.json().at("/clusters/0/problems/0/text").asText())
        .isEqualTo("backups have stopped");
  }

  @Test
  void warnsOfDelayBeforeItBecomesProblem() throws Exception {
    init().succeeded();
    AgentSettings.Cluster cluster = AgentSettings.read(settings()).cluster(Optional.empty());
    Instant newest =
        BackupStatus.of(cluster, environment, Clock.systemUTC())
            .verdict()
            .restorable()
            .orElseThrow()
            .at();

    BackupStatus idle =
        BackupStatus.of(cluster, environment, Clock.fixed(newest.plusSeconds(15), ZoneOffset.UTC));
    BackupStatus late =
        BackupStatus.of(cluster, environment, Clock.fixed(newest.plusSeconds(25), ZoneOffset.UTC));

    assertThat(idle.warnings()).isEmpty();
    assertThat(late.warnings())
        .extracting(BackupStatus.Remark::text)
        .containsExactly("nothing has been backed up for 25 s");
    assertThat(late.problems()).isEmpty();
  }
}
