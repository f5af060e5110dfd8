package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.backup.Backup;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.cli.Cli;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.keys.Keysets;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Keysets that Vault, or moto's emulation of AWS KMS, has wrapped. */
@Tag("slow")
final class WrappedKeysetTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  @TempDir Path folder;

  @Test
  @EnabledIf("io.lodestone.cli.backup.VaultServer#isInstalled")
  void aBackupGoesOnWhileVaultIsAwayAndTakesTheNewKeyWhenItIsBack() throws Exception {
    Path file = folder.resolve("keyset.json");
    String repository = "file:" + folder.resolve("repository");
    try (VaultServer vault = new VaultServer(folder.resolve("vault"));
        FlakyTcpProxy network = FlakyTcpProxy.to(vault.address());
        EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      vault.prepare();
      String key =
          "hcvault://" + network.endpoint().replace("http://", "") + "/transit/keys/backup";
      Map<String, String> login =
          Map.of("VAULT_TOKEN", VaultServer.TOKEN, "VAULT_CACERT", vault.authority().toString());
      Keyset first = Keyset.generate();
      Keyset rotated = first.rotated();
      Files.writeString(file, first.toWrappedJson(key, login::get));
      refusesMistakes(file, key, login);
      opensTheStoredFormat(vault, login);
      vault.post("transit/keys/backup/rotate", "{}");
      String next = rotated.toWrappedJson(key, login::get);

      Keyset running = Keysets.open(file.toString(), login::get);
      try (Repository opened = Repository.openOrCreate(ObjectStores.open(repository), running);
          RunningJob backup = Backup.of(cluster, opened).start()) {
        network.silence();
        putAndAwait(etcd, cluster, opened, "away");
        Files.move(
            Files.writeString(folder.resolve("next"), next), file, StandardCopyOption.ATOMIC_MOVE);
        putAndAwait(etcd, cluster, opened, "changed");
        assertThat(running.newest()).isEqualTo(first.newest());

        network.cut();
        network.heal();
        await().atMost(PATIENCE).until(() -> running.newest().equals(rotated.newest()));
        putAndAwait(etcd, cluster, opened, "back");
        assertThat(backup.isRunning()).isTrue();
      }
      Path plain = Files.writeString(folder.resolve("plain.json"), rotated.toJson());
      Cli.run(Cli.words("backup verify --repository " + repository + " --keyset " + plain))
          .succeeded();
    }
  }

  /** The fixture has a wrapped keyset, and Vault's backup of the key that was made to wrap it. */
  private static void opensTheStoredFormat(VaultServer vault, Map<String, String> login)
      throws Exception {
    JsonNode fixture =
        new ObjectMapper()
            .readTree(
                WrappedKeysetTest.class.getResource("/stored/wrapped-keyset-1.json").openStream());
    vault.post("transit/restore/stored", fixture.path("transitKey").toString());
    String file = fixture.path("file").toString().replace("vault:8200", vault.address());
    assertThat(
            Keysets.open("env:KEYS", name -> name.equals("KEYS") ? file : login.get(name)).keyIds())
        .containsExactly(fixture.path("keyId").asLong());
  }

  private static void refusesMistakes(Path file, String key, Map<String, String> login)
      throws IOException {
    assertThatThrownBy(() -> Keysets.open(file.toString(), name -> null))
        .hasMessageContaining("no token");
    assertThatThrownBy(
            () -> Keysets.open(file.toString(), Map.of("BAO_TOKEN", VaultServer.TOKEN)::get))
        .as("the authority is not trusted")
        .hasMessageContaining("cannot reach");
    assertThatThrownBy(
            () ->
                Keysets.open(
                    file.toString(),
                    name -> name.equals("VAULT_TOKEN") ? "expired-secret" : login.get(name)))
        .hasMessageContaining("HTTP 403")
        .hasMessageNotContaining("expired-secret");
    assertThatThrownBy(() -> Keyset.generate().toWrappedJson(key + "s", login::get))
        .hasMessageContaining("no transit key");
    String wrapped = Files.readString(file);
    assertThat(wrapped).doesNotContain("keyData");
    String cut = wrapped.replaceFirst("(\"encryptedKeyset\" : \"[^\"]{300})[^\"]{4}", "$1");
    assertThatThrownBy(
            () -> Keysets.open("env:KEYS", name -> name.equals("KEYS") ? cut : login.get(name)))
        .hasMessageContaining("does not contain an encryption keyset");
  }

  private static void putAndAwait(
      EtcdCluster etcd, EtcdConnection cluster, Repository repository, String key)
      throws Exception {
    etcd.etcdctl("put", key, "value");
    Lineage lineage = new Lineage(cluster.clusterId().value(), 1);
    long revision = cluster.revision();
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                LogTail.read(repository.log(lineage)).map(LogTail::revision).orElse(0L)
                    >= revision);
  }

  static boolean hasMoto() {
    return ProgramFolders.find("moto", "bin", "moto_server").isPresent();
  }

  @Test
  @EnabledIf("hasMoto")
  void kmsWrapsAnExistingKeysetWhichIsRotatedAndUnwrapped() throws Exception {
    int port = FreePorts.take();
    String endpoint = "http://127.0.0.1:" + port;
    Map<String, String> settings =
        Map.of(
            "aws.endpointUrlKms",
            endpoint,
            "aws.accessKeyId",
            "test",
            "aws.secretAccessKey",
            "test",
            "aws.disableEc2Metadata",
            "true");
    String moto = ProgramFolders.find("moto", "bin", "moto_server").orElseThrow().toString();
    Path plain = folder.resolve("plain.json");
    Path wrapped = folder.resolve("wrapped.json");
    Path copy = folder.resolve("copy.json");
    settings.forEach(System::setProperty);
    try (ChildProcess server =
        ChildProcess.start(
            List.of(moto, "-H", "127.0.0.1", "-p", "" + port), Map.of(), folder.resolve("log"))) {
      await().atMost(PATIENCE).until(() -> server.output().contains("Running on"));
      String key = "aws-kms://" + createKey(endpoint);
      long first = keygen("--file " + plain).path("newestKey").asLong();

      keygen("--from " + plain + " --file " + wrapped + " --wrap " + key);
      Cli.run(Cli.words("backup keygen --rotate --file " + wrapped));
      JsonNode rotated = keygen("--rotate --accept unsaved-key --file " + wrapped);
      keygen("--from " + wrapped + " --file " + copy + " --wrap none");

      assertThat(rotated.path("wrappedBy").asText()).isEqualTo(key);
      assertThat(wrapped).content().contains(key).doesNotContain("keyData");
      assertThat(Keysets.open(copy.toString(), name -> null).keyIds())
          .containsExactly(first, rotated.path("newestKey").asLong());
      String before = Files.readString(wrapped);
      Cli.Outcome refused =
          Cli.run(
              Cli.words(
                  "backup keygen --rotate --file "
                      + wrapped
                      + " --wrap "
                      + key.replaceFirst("key/.*", "alias/none")));
      assertThat(refused.err()).contains("AWS refused kms:Encrypt");
      assertThat(wrapped).hasContent(before);
    } finally {
      settings.keySet().forEach(System::clearProperty);
    }
  }

  private static JsonNode keygen(String options) throws IOException {
    return Cli.report(Cli.words("backup keygen " + options));
  }

  private static String createKey(String endpoint) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(endpoint))
            .header("X-Amz-Target", "TrentService.CreateKey")
            .header("Content-Type", "application/x-amz-json-1.1")
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/20260101/eu-central-1/kms/aws4_request, Signature=0")
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    String answer =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .build()
            .send(request, HttpResponse.BodyHandlers.ofString())
            .body();
    return new ObjectMapper().readTree(answer).path("KeyMetadata").path("Arn").asText();
  }

  @Test
  @EnabledIf("io.lodestone.cli.backup.VaultServer#isInstalled")
  void agentWaitsForKeyServiceAtItsStart() throws Exception {
    try (VaultServer vault = new VaultServer(folder.resolve("vault"));
        FlakyTcpProxy network = FlakyTcpProxy.to(vault.address());
        EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)))) {
      vault.prepare();
      Map<String, String> login =
          Map.of("VAULT_TOKEN", VaultServer.TOKEN, "VAULT_CACERT", vault.authority().toString());
      Keyset keys = Keyset.generate();
      Path file =
          Files.writeString(
              folder.resolve("keyset.json"),
              keys.toWrappedJson(
                  "hcvault://" + network.endpoint() + "/transit/keys/backup", login::get));
      Path place = folder.resolve("repository");
      Path settings =
          Files.writeString(
              folder.resolve("agent.yaml"),
              "listen: 127.0.0.1:0\nclusters: {prod: {source: {endpoints: "
                  + etcd.endpoints()
                  + "}, repository: {address: "
                  + place
                  + ", keyset: "
                  + file
                  + "}}}");
      network.cut();
      try (AgentDaemon agent = AgentDaemon.start(new AgentConfigFile(settings, login));
          Repository opened = Repository.openOrCreate(ObjectStores.open(place.toString()), keys)) {
        URI health =
            URI.create(
                "http://127.0.0.1:" + agent.statusAddress().orElseThrow().getPort() + "/health");
        assertThat(
                HttpClient.newHttpClient()
                    .send(
                        HttpRequest.newBuilder(health).build(),
                        HttpResponse.BodyHandlers.ofString())
                    .body())
            .contains("prod failing", "cannot reach the key service");
        network.heal();
        putAndAwait(etcd, cluster, opened, "back");
      }
    }
  }
}
