package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.backup.config.AgentConfigFile;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.operator.backup.OperatorVerdicts;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code status}, {@code inspect}, the console and the operator judge the same backups. */
@NullMarked
@Tag("slow")
final class SameVerdictTest {
  private static final Pattern LINK =
      Pattern.compile("http://127\\.0\\.0\\.1:[0-9]+/login\\?token=[0-9a-f]+");
  private static final ConditionFactory SOON =
      await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofSeconds(1));
  private static final String UNPROVED = "no drill has proved it in the last week";
  private static final String PATIENT = "idle-interval: 1h";

  private final Path folder;
  private final Path settings;
  private final Map<String, String> environment;
  private final HttpClient http =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
  private final Map<String, Lineage> lineages = new HashMap<>();
  private final Map<String, ClusterMetrics.Stored> lastStored = new HashMap<>();
  private final EtcdCluster etcd;
  private URI console = URI.create("");

  SameVerdictTest(@TempDir Path folder) throws Exception {
    this.folder = folder;
    settings = folder.resolve("agent.yaml");
    environment =
        Map.of(
            "STATE_DIRECTORY",
            folder.resolve("state").toString(),
            "LODESTONE_CONFIG",
            settings.toString(),
            "HOME",
            folder.toString());
    etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
  }

  @AfterEach
  void stop() {
    etcd.close();
  }

  @Test
  void reportsSameProblemsUntilTheirRemedyIsApplied() throws Exception {
    Files.writeString(settings, "clusters:\n");
    etcd.etcdctl("put", "key", "1");
    backUp("sound", PATIENT);
    backUp("stopped", "flush-interval: 1ms\n    idle-interval: 1ms\n    notify: {after: 2ms}");
    backUpAndLoseKeyset("locked");
    backUpAndRollBack("older");
    backUpAndDamageFirstBase("damaged");
    run("restore drill --cluster sound").succeeded();

    try (ChildProcess process =
        Cli.start(
            folder.resolve("console.log"),
            environment,
            Cli.words("console --listen 127.0.0.1:0 --config " + settings))) {
      logIn(process);

      assertThat(agreedVerdict("sound")).isEmpty();
      assertThat(agreedVerdict("stopped"))
          .containsExactly("PROBLEM backups have stopped", "WARNING " + UNPROVED);
      assertThat(agreedVerdict("older").get(0)).startsWith("PROBLEM the backup was rolled back");
      assertThat(agreedVerdict("damaged").get(0)).startsWith("PROBLEM a check failed");
      assertThat(agreedVerdict("locked"))
          .singleElement()
          .asString()
          .startsWith("PROBLEM")
          .contains("key");
      assertThat(overview("locked").at("/restore/answer").asText()).isEqualToIgnoringCase("no");

      for (String name : List.of("older", "damaged")) {
        assertThat(
                List.of(
                    run("status --cluster " + name).out(),
                    inspect(name).out(),
                    overview(name).toString()))
            .allMatch(shown -> shown.contains("lodestone backup accept"));
        run("backup accept --cluster " + name).succeeded();
        lastStored.remove(name);
        assertThat(agreedVerdict(name)).containsExactly("WARNING " + UNPROVED);
      }
    }
  }

  @Test
  void saysThatPlainRepositoryIsNotEncrypted() throws Exception {
    Files.writeString(settings, "clusters:\n");
    backUp("plain", PATIENT);
    backUpEncrypted("secret");

    assertThat(run("status --cluster plain").succeeded().out()).contains("not encrypted");
    assertThat(run("status --cluster secret").succeeded().out()).doesNotContain("not encrypted");
    assertThat(run("status -o json").json().findValuesAsText("encrypted"))
        .containsExactly("false", "true");
  }

  /** Returns the findings of {@code status}, once the other three report the same. */
  private List<String> agreedVerdict(String name) throws Exception {
    Cli.Outcome status = run("status -o json --cluster " + name);
    List<String> findings = new ArrayList<>();
    JsonNode cluster = status.json().at("/clusters/0");
    cluster.path("problems").forEach(one -> findings.add("PROBLEM " + one.path("text").asText()));
    cluster.path("warnings").forEach(one -> findings.add("WARNING " + one.path("text").asText()));
    Cli.Outcome inspection = inspect(name);

    assertThat(inspection.exitCode()).as(name).isEqualTo(status.exitCode());
    assertThat(findings(inspection.json().path("observations"), "seen"))
        .as(name)
        .isEqualTo(comparable(findings));
    assertThat(operator(name)).as(name).isEqualTo(comparable(findings));
    SOON.untilAsserted(
        () -> {
          JsonNode summary = overview(name).path("summary");
          assertThat(summary.hasNonNull("backupVerdict")).as("%s", summary).isTrue();
          assertThat(findings(summary.path("concerns"), "text"))
              .as(name)
              .isEqualTo(comparable(findings));
        });
    return comparable(findings);
  }

  /**
   * Leaves out the warnings that are no part of the verdict, and all that {@code status} cannot
   * read.
   */
  private static List<String> comparable(List<String> findings) {
    boolean locked = findings.stream().anyMatch(one -> one.contains("encrypted"));
    return findings.stream()
        .filter(one -> one.startsWith("PROBLEM") || (one.endsWith(UNPROVED) && !locked))
        .toList();
  }

  private static List<String> findings(JsonNode rows, String text) {
    List<String> findings = new ArrayList<>();
    rows.forEach(
        row ->
            findings.add(
                row.path("verdict").asText().toUpperCase(Locale.ROOT)
                    + " "
                    + row.path(text).asText()));
    return comparable(findings);
  }

  private Cli.Outcome inspect(String name) {
    return run("inspect backup -o json --cluster " + name);
  }

  private List<String> operator(String name) throws IOException {
    ClusterSettings cluster =
        new AgentConfigFile(settings, environment)
            .read().clusters().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
    return comparable(
        OperatorVerdicts.of(
                cluster,
                Objects.requireNonNull(lineages.get(name)),
                Optional.ofNullable(lastStored.get(name)))
            .findings()
            .stream()
            .map(found -> (found.kind().isProblem() ? "PROBLEM " : "WARNING ") + found.text())
            .toList());
  }

  private JsonNode overview(String name) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(console.resolve("/api/v1/clusters/" + name)).build();
    return new ObjectMapper()
        .readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private void logIn(ChildProcess process) throws Exception {
    String output =
        SOON.until(process::output, text -> LINK.matcher(text).find() || !process.isAlive());
    assertThat(output).containsPattern(LINK);
    console = URI.create(LINK.matcher(output).results().findFirst().orElseThrow().group());
    assertThat(
            http.send(
                    HttpRequest.newBuilder(console).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode())
        .isEqualTo(303);
  }

  private void backUp(String name, String moreSettings) throws IOException {
    String section =
        "  %s:\n    source: {endpoints: [%s]}\n    repository: {address: '%s'%s}\n    %s\n";
    Path keyset = folder.resolve(name + ".keyset.json");
    String keys = Files.exists(keyset) ? ", keyset: " + keyset : "";
    Files.writeString(
        settings,
        section.formatted(name, etcd.endpoints().get(0), folder.resolve(name), keys, moreSettings),
        StandardOpenOption.APPEND);
    String plain = keys.isEmpty() ? " --no-encryption" : "";
    run("backup snapshot --cluster " + name + plain).succeeded();
    try (Repository repository = open(name)) {
      lineages.put(name, repository.lineages().get(0));
    }
  }

  private void backUpEncrypted(String name) throws IOException {
    Path keyset = folder.resolve(name + ".keyset.json");
    run("backup keygen --file " + keyset).succeeded();
    backUp(name, PATIENT);
  }

  private void backUpAndLoseKeyset(String name) throws IOException {
    backUpEncrypted(name);
    Path keyset = folder.resolve(name + ".keyset.json");
    Files.delete(keyset);
    run("backup keygen --file " + keyset).succeeded();
  }

  private void backUpAndRollBack(String name) throws Exception {
    backUp(name, PATIENT);
    Path copy = folder.resolve("copy");
    try (Stream<Path> tree = Files.walk(folder.resolve(name))) {
      for (Path path : tree.toList()) {
        Files.copy(path, copy.resolve(folder.resolve(name).relativize(path)));
      }
    }
    etcd.etcdctl("put", "key", "2");
    run("backup run --until-caught-up --cluster " + name).succeeded();
    try (Repository repository = open(name)) {
      Lineage lineage = repository.lineages().get(0);
      LogTail end = LogTail.read(repository.log(lineage)).orElseThrow();
      SeenEntries.in(folder.resolve("state"))
          .save(
              new SeenEntry(repository.location(), name, lineage, end.revision(), end.at(), false));
      lastStored.put(name, new ClusterMetrics.Stored(lineage, end.revision(), end.at()));
    }
    DurableFiles.deleteTree(folder.resolve(name));
    Files.move(copy, folder.resolve(name));
  }

  private void backUpAndDamageFirstBase(String name) throws Exception {
    backUp(name, PATIENT);
    Path base;
    try (Stream<Path> tree = Files.walk(folder.resolve(name))) {
      base =
          tree.filter(path -> Files.isRegularFile(path) && path.toString().contains("/log/"))
              .max(Comparator.comparingLong(path -> path.toFile().length()))
              .orElseThrow();
    }
    etcd.etcdctl("put", "key", "3");
    run("backup snapshot --cluster " + name).succeeded();
    byte[] bytes = Files.readAllBytes(base);
    bytes[bytes.length - 50] ^= 1;
    Files.delete(base);
    Files.write(base, bytes);
    assertThat(run("backup verify --cluster " + name).exitCode()).isEqualTo(3);
  }

  private Repository open(String name) throws IOException {
    return Repository.open(ObjectStores.open(folder.resolve(name).toString()));
  }

  private Cli.Outcome run(String line) {
    return Cli.run(new SettingsLocation(environment, folder.resolve("etc")), Cli.words(line));
  }
}
