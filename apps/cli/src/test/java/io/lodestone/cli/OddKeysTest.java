package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that nobody expects, and times: what a command prints is typed back into the next. */
@Tag("slow")
final class OddKeysTest {
  private static final ByteString ESCAPES = ByteString.copyFromUtf8("/odd/\u001b[2J\u009b2J\n\\x");
  private static final ByteString NO_TEXT =
      ByteString.copyFromUtf8("/odd/").concat(ByteString.copyFrom(new byte[] {(byte) 0xff, 0}));
  private static final List<ByteString> KEYS =
      List.of(
          ESCAPES,
          NO_TEXT,
          ByteString.copyFromUtf8("/odd/\u202etxt.exe"),
          ByteString.copyFromUtf8("@at"),
          ByteString.copyFromUtf8("-rf"),
          ByteString.copyFromUtf8("/env=prod/a"),
          ByteString.copyFromUtf8("/odd/ends with a blank "));

  @TempDir private static Path folder;
  private static EtcdCluster.Plan plan;
  private static EtcdCluster cluster;
  private static String repository;

  @BeforeAll
  static void backUp() throws Exception {
    plan = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"));
    cluster = plan.start();
    repository = folder.resolve("repository").toString();
    Cli.report(capture());
    for (ByteString key : KEYS) {
      put(key, "value");
    }
    for (int i = 0; i < 50; i++) {
      put(ByteString.copyFromUtf8("/often"), "version " + i);
    }
    // Revisions that a watch delivers at once.
    Cli.report(capture());
  }

  private static String[] capture() {
    return new String[] {
      "backup",
      "run",
      "--until-caught-up",
      "--endpoints",
      cluster.endpoints().get(0),
      "--repository",
      repository
    };
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void put(ByteString key, String value) {
    put(cluster, key, value);
  }

  private static void put(EtcdCluster written, ByteString key, String value) {
    Channel member = written.channel(0);
    var unused =
        KVGrpc.newBlockingStub(member)
            .put(
                PutRequest.newBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFromUtf8(value))
                    .build());
  }

  private static Cli.Outcome run(String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of("--repository", repository));
    return Cli.run(all.toArray(String[]::new));
  }

  @Test
  void everyKeyThatIsPrintedCanBeTypedBack() throws Exception {
    Cli.Outcome all = run("backup", "get", "--prefix=", "--raw");
    assertThat(all.out().codePoints().filter(letter -> letter != '\n'))
        .noneMatch(Character::isISOControl);
    for (ByteString key : KEYS) {
      String shown = KeyText.of(key);
      assertThat(all.out().lines()).contains(shown);
      assertThat(run("backup", "get", shown).out()).contains("value");
      assertThat(run("backup", "history", shown).exitCode()).isZero();
      JsonNode json = new ObjectMapper().readTree(run("backup", "get", shown, "-o", "json").out());
      assertThat(json.path(key.isValidUtf8() ? "key" : "keyBase64").asText())
          .isEqualTo(
              key.isValidUtf8()
                  ? key.toStringUtf8()
                  : Base64.getEncoder().encodeToString(key.toByteArray()));
    }
  }

  @Test
  void anArgumentThatBeginsWithAnAtIsNoFile() throws Exception {
    String key = "@" + Files.writeString(folder.resolve("at"), "/often");
    Cli.Outcome outcome = run("backup", "get", key);
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("there is no key " + key);
  }

  @Test
  void aPrefixThatNoKeyHasIsNamed() {
    Cli.Outcome outcome = run("backup", "get", "--prefix", "/typo\\n/");
    assertThat(outcome.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("error: no key begins with /typo\\n/ at revision ");
  }

  @Test
  void aTimeThatIsPrintedSelectsTheRevisionBesideIt() {
    List<String> rows =
        run("backup", "history", "/often").out().lines().skip(1).map(String::strip).toList();
    assertThat(rows).hasSize(50);
    for (int i = 0; i < rows.size(); i += 7) {
      String[] cells = rows.get(i).split(" +", -1);
      assertThat(run("backup", "get", "/often", "--at", cells[1]).out())
          .contains("version " + i)
          .contains(cells[0]);
    }
  }

  @Test
  void whatADescriptionTellsIsTypedBackToo() throws Exception {
    JsonNode described = Cli.report("backup", "describe", "--repository", repository);
    JsonNode base = described.path("bases").get(0);
    JsonNode range = described.path("restorable").get(0);
    for (JsonNode[] beside :
        List.of(
            new JsonNode[] {base.path("revision"), base.path("capturedAt")},
            new JsonNode[] {range.path("firstRevision"), range.path("fromTime")},
            new JsonNode[] {range.path("lastRevision"), range.path("toTime")})) {
      JsonNode plan =
          Cli.report(
              "restore", "plan", "--repository", repository, "--to-time", beside[1].asText());
      assertThat(plan.path("revision").asLong()).isEqualTo(beside[0].asLong());
    }
  }

  @Test
  void aReportHasNothingThatATerminalObeys() {
    for (String form : List.of("table", "json")) {
      Cli.Outcome outcome =
          run("inspect", "keys", "requests", "-o", form, "--endpoints", cluster.endpoints().get(0));
      assertThat(outcome.out()).contains("x1b[2J");
      assertThat(outcome.out().codePoints().filter(letter -> letter != '\n'))
          .noneMatch(Character::isISOControl);
    }
  }

  /**
   * Against a cluster with the same id, as a replica has it, and as many revisions, which has none
   * of the keys.
   */
  @Test
  void whatDiffersIsNamedAsItCanBeTypedBack() throws Exception {
    String endpoint = cluster.endpoints().get(0);
    String peerUrl = plan.peerUrls().get("m1");
    try (EtcdCluster other =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("other"))
            .token(plan.token())
            .flags("--initial-advertise-peer-urls=" + peerUrl, "--initial-cluster=m1=" + peerUrl)
            .start()) {
      for (int i = KEYS.size() + 50; i > 0; i--) {
        put(other, ByteString.copyFromUtf8("/often"), "version");
      }
      String elsewhere = other.endpoints().get(0);
      for (String[] comparison :
          List.of(
              new String[] {"migrate", "verify", "--to-endpoints", elsewhere},
              new String[] {"migrate", "verify", "--values", "--to-endpoints", elsewhere},
              new String[] {"replica", "verify", "--replica", elsewhere})) {
        String[] command = with(comparison, "--endpoints", endpoint);
        showsEveryKey(Cli.run(command), Cli.run(with(command, "--output", "json")));
      }
    }
  }

  @Test
  void aPrefixIsDescribedAsItIsTyped() throws Exception {
    String prefix = "/odd/\\x1b[2J";
    String place = folder.resolve("one prefix").toString();
    String[] snapshot = {"backup", "snapshot", "--prefix", prefix, "--repository", place};
    Cli.report(with(snapshot, "--endpoints", cluster.endpoints().get(0)));
    String[] describe = {"backup", "describe", "--repository", place};
    assertThat(Cli.run(describe).out()).contains(prefix).doesNotContain("\u001b");
    assertThat(Cli.report(describe).findValuesAsText("prefix")).contains("/odd/\u001b[2J");
  }

  @Test
  void aDrillProvesThemLikeAnyOther() {
    Cli.Outcome drill =
        run("restore", "drill", "--compare-source", "--endpoints", cluster.endpoints().get(0));
    assertThat(drill.exitCode()).as(drill.out() + drill.err()).isZero();
    assertThat(drill.out()).contains("agrees", "differing keys: none");
  }

  private static void showsEveryKey(Cli.Outcome table, Cli.Outcome json) throws Exception {
    assertThat(table.exitCode()).as(table.err()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(table.out().codePoints().filter(letter -> letter != '\n'))
        .noneMatch(Character::isISOControl);
    assertThat(table.out().lines().map(String::strip))
        .containsAll(KEYS.stream().map(KeyText::of).toList());
    List<ByteString> keys = new ArrayList<>();
    for (JsonNode row : json.json().path("differingKeys")) {
      keys.add(
          row.has("key")
              ? ByteString.copyFromUtf8(row.path("key").asText())
              : ByteString.copyFrom(Base64.getDecoder().decode(row.path("keyBase64").asText())));
    }
    assertThat(keys).containsAll(KEYS);
  }

  @Test
  void aTimeThatIsNotPlainIsExplained() {
    Cli.Outcome outcome = run("backup", "get", "/often", "--at", "now");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.err()).startsWith("note:  interpreting 'now' as 20");
  }

  @Test
  void keysAreRestoredByWhatWasPrintedAndNothingElseIsWritten() throws Exception {
    String endpoint = cluster.endpoints().get(0);
    String[] restore = {"restore", "keys", "--endpoints", endpoint, "--prefix"};

    Cli.Outcome mixedUp = run(with(restore, "/env=prod/", "--rename", "/env=prod/=/env=old/"));
    assertThat(mixedUp.exitCode()).isEqualTo(2);
    assertThat(mixedUp.err()).contains("it is unclear where TO begins", "\\x3d");
    Cli.Outcome typo = run(with(restore, "/env=prodd/"));
    assertThat(typo.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(typo.err())
        .contains("no key begins with /env=prodd/", "the nearest key is /env=prod/a");
    Cli.Outcome misfit = run(with(restore, "/env=prod/", "--rename", "/evn/=/old/"));
    assertThat(misfit.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(misfit.err()).contains("none of the selected keys begins with /evn/");

    assertThat(
            run(with(restore, "/env=prod/", "--rename", "/env\\x3dprod/=/env\\x3dold/")).exitCode())
        .isZero();
    assertThat(run(with(restore, "/odd/", "--rename", "/odd/=/env\\x3dold/")).out())
        .contains("/env=old/\\x1b[2J\\u009b2J\\n\\\\x", "/env=old/\\xff\\x00");
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/env=old/"))
            .setRangeEnd(ByteString.copyFromUtf8("/env=old0"))
            .setKeysOnly(true)
            .build();
    assertThat(KVGrpc.newBlockingStub(cluster.channel(0)).range(all).getKvsList())
        .extracting(found -> KeyText.of(found.getKey()))
        .containsExactly(
            "/env=old/\\x1b[2J\\u009b2J\\n\\\\x",
            "/env=old/a",
            "/env=old/ends with a blank\\x20",
            "/env=old/\\u202etxt.exe",
            "/env=old/\\xff\\x00");
  }

  private static String[] with(String[] command, String... more) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }

  /** Persian and Arabic have digits of their own, and Turkish another i. */
  @Test
  void theLanguageOfTheSystemChangesNothingThatIsStored() throws Exception {
    for (String language : List.of("-Duser.language=fa", "-Duser.language=tr")) {
      Path log = folder.resolve("log" + language);
      try (ChildProcess program =
          Cli.start(
              log, Map.of("JDK_JAVA_OPTIONS", language), with(capture(), "--output", "json"))) {
        assertThat(program.waitFor(60)).as(() -> read(log)).isZero();
      }
      assertThat(run("backup", "verify").exitCode()).isZero();
    }
  }

  /** As etcd's: {@code etcd gateway start}. */
  @Test
  void theGatewayIsStartedAsEtcds() throws Exception {
    Path log = folder.resolve("gateway");
    String[] command = {
      "gateway",
      "start",
      "--endpoints=" + String.join(", ", cluster.endpoints()),
      "--listen-addr=127.0.0.1:0"
    };
    try (ChildProcess gateway = Cli.start(log, command)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> read(log).contains("listening on 127.0.0.1:"));
      String address = read(log).lines().findFirst().orElseThrow().replace("listening on ", "");
      try (EtcdConnection through = EtcdConnection.open(ClientOptions.of(address))) {
        assertThat(through.clusterId().value()).as("through process " + gateway.pid()).isNotZero();
      }
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (java.io.IOException e) {
      return e.toString();
    }
  }
}
