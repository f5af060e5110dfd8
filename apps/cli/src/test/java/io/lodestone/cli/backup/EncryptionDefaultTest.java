package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new repository is not stored in the clear unless somebody has asked for that. */
@Tag("slow")
final class EncryptionDefaultTest {
  private static final String ACCESS_KEY = "aws.accessKeyId";
  private static final String SECRET_KEY = "aws.secretAccessKey";

  @TempDir static Path shared;
  private static EtcdCluster etcd;
  private static S3Server s3;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), shared.resolve("etcd")).start();
    etcd.etcdctl("put", "/secret", "swordfish");
    etcd.etcdctl("snapshot", "save", shared.resolve("snapshot.db").toString());
    s3 = S3Server.start(shared.resolve("s3"));
    System.setProperty(ACCESS_KEY, s3.accessKey());
    System.setProperty(SECRET_KEY, s3.secretKey());
  }

  @AfterAll
  static void stop() throws Exception {
    List.of(ACCESS_KEY, SECRET_KEY).forEach(System::clearProperty);
    etcd.close();
    s3.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "run --until-caught-up", "import"})
  void startsPlainBucketOnlyIfAskedAndThenGoesOn(String command) throws Exception {
    String source =
        command.equals("import") ? shared.resolve("snapshot.db").toString() : endpoints();
    String line = "backup " + command + " " + source + " --repository " + bucket();

    assertRefused(run(line), bucket());
    run(line + " --no-encryption").succeeded();
    run(line).succeeded();
    assertThat(isReadable(bucket())).isTrue();
  }

  @Test
  void copiesPlainRepositoryIntoNewBucketOnlyIfAsked() throws Exception {
    run(snapshotInto(local("plain"))).succeeded();
    String copy = "backup copy --from " + local("plain") + " --to " + bucket();

    assertRefused(run(copy), bucket());
    run(copy + " --no-encryption").succeeded();
    run(copy).succeeded();
  }

  @Test
  void keepsCopyEncryptedWithoutTheKeyset() throws Exception {
    run(snapshotInto(local("safe")) + " --keyset " + keyset("a")).succeeded();

    run("backup copy --from " + local("safe") + " --to " + bucket()).succeeded();

    assertThat(isReadable(bucket())).isFalse();
    assertThat(run(get(bucket()) + " --keyset " + keyset("a")).out()).contains("swordfish");
  }

  @Test
  void encryptsNewFolderWithTheMachinesKeyset() throws Exception {
    run(snapshotInto(local("old"))).succeeded();
    writeSettings(encrypted("a"));

    assertThat(run(snapshotInto(local("new"))).succeeded().err()).contains(keyset("a"));
    run(snapshotInto(local("new"))).succeeded();
    run(snapshotInto(local("old"))).succeeded();
    run(snapshotInto(local("asked")) + " --no-encryption").succeeded();

    assertThat(isReadable(local("new"))).isFalse();
    assertThat(run(get(local("new")) + " --keyset " + keyset("a")).out()).contains("swordfish");
    assertThat(isReadable(local("old"))).isTrue();
    assertThat(isReadable(local("asked"))).isTrue();
  }

  @Test
  void refusesNewFolderIfTheMachinesKeysetIsUncertain() throws Exception {
    writeSettings(encrypted("a"), encrypted("b"));
    assertRefused(run(snapshotInto(local("new"))), local("new"));

    Files.writeString(folder.resolve("agent.yaml"), "clusters: [");
    assertRefused(run(snapshotInto(local("new"))), local("new"));
  }

  @Test
  void refusesSecondClusterWithoutKeysetUntilItsSettingsAcceptThat() throws Exception {
    writeSettings(encrypted("a"), cluster("b", local("b")));
    Cli.Outcome check = run("backup agent --check");
    assertThat(check.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(check.err()).contains(local("b"), "accept: [lost-encryption]");
    assertRefused(run("backup snapshot --cluster b"), local("b"));

    writeSettings(encrypted("a"), cluster("b", local("b") + ", accept: [lost-encryption]"));
    run("backup agent --check").succeeded();
    run("backup snapshot --cluster b").succeeded();
  }

  @Test
  void agentStartsPlainBucketOnlyIfItsSettingsAcceptThat() throws Exception {
    writeSettings(cluster("a", "'" + bucket() + "'"));
    Map<String, String> keys =
        Map.of("AWS_ACCESS_KEY_ID", s3.accessKey(), "AWS_SECRET_ACCESS_KEY", s3.secretKey());
    String[] command = Cli.words("backup agent --config " + folder.resolve("agent.yaml"));
    try (ChildProcess agent = Cli.start(folder.resolve("refusing.log"), keys, command)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> agent.output().contains("not be encrypted"));
      assertThat(exists(bucket())).isFalse();
    }

    writeSettings(cluster("a", "'" + bucket() + "', accept: [lost-encryption]"));
    try (ChildProcess agent = Cli.start(folder.resolve("writing.log"), keys, command)) {
      await().atMost(Duration.ofMinutes(1)).until(() -> !agent.isAlive() || isReadable(bucket()));
      assertThat(agent.isAlive()).as(agent.output()).isTrue();
    }
  }

  @Test
  void javaApiStartsPlainBucketOnlyIfAsked() throws Exception {
    String endpoint = etcd.endpoints().get(0);
    assertThatThrownBy(Backup.of(endpoint, bucket()).snapshot()::run)
        .isInstanceOf(HarmNotAcceptedException.class);
    assertThat(exists(bucket())).isFalse();

    Backup.of(endpoint, bucket()).withoutEncryption().snapshot().run();
    assertThat(isReadable(bucket())).isTrue();
  }

  private static void assertRefused(Cli.Outcome outcome, String repository) throws IOException {
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("would not be encrypted", " --no-encryption");
    assertThat(exists(repository)).isFalse();
  }

  private static boolean exists(String repository) throws IOException {
    try (ObjectStore store = ObjectStores.open(repository)) {
      return Repository.exists(store);
    }
  }

  /** Whether somebody without settings and without a keyset can read the secret. */
  private static boolean isReadable(String repository) {
    return Cli.run(new SettingsLocation(Map.of(), shared), Cli.words(get(repository)))
        .out()
        .contains("swordfish");
  }

  private Cli.Outcome run(String line) {
    return Cli.run(new SettingsLocation(Map.of(), folder), Cli.words(line));
  }

  private static String get(String repository) {
    return "backup get /secret --repository " + repository;
  }

  private static String snapshotInto(String repository) {
    return "backup snapshot " + endpoints() + " --repository " + repository;
  }

  private static String endpoints() {
    return "--endpoints=" + etcd.endpoints().get(0);
  }

  private String bucket() {
    return "s3://%s/%s?region=us-east-1&endpoint=%s"
        .formatted(s3.bucket(), folder.getFileName(), s3.endpoint());
  }

  private String local(String name) {
    return folder.resolve(name).toString();
  }

  private String keyset(String name) {
    String file = local(name + ".keyset.json");
    if (Files.notExists(Path.of(file))) {
      run("backup keygen --file " + file).succeeded();
    }
    return file;
  }

  private String encrypted(String name) {
    return cluster(name, "{address: " + local(name) + ", keyset: " + keyset(name) + "}");
  }

  private static String cluster(String name, String repository) {
    return "  %s: {source: {endpoints: %s}, repository: %s}%n"
        .formatted(name, etcd.endpoints(), repository);
  }

  private void writeSettings(String... clusters) throws IOException {
    Files.writeString(
        folder.resolve("agent.yaml"),
        "spool-directory: " + local("spool") + "\nclusters:\n" + String.join("", clusters));
  }
}
