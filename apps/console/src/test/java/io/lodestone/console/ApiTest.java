package io.lodestone.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JSON routes, which are stable: a field that is renamed or lost fails here. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ApiTest {
  private static final String PROD = "/clusters/prod";
  private static final Path DOCUMENT = Path.of("../../docs/reference/console-api.md");

  private Stage stage;
  private Script api;
  private Client etcd;
  private FlakyTcpProxy slowLine;
  private long first;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    EtcdCluster cluster = stage.etcd("etcd", 1, "--bcrypt-cost=4");
    cluster.etcdctl("role", "add", "readers");
    cluster.etcdctl("role", "grant-permission", "readers", "read", "a", "c");
    cluster.etcdctl("user", "add", "web:secret");
    String endpoint = cluster.member(0).endpoint();
    etcd = stage.client(endpoint);
    slowLine = FlakyTcpProxy.to(endpoint);
    stage.closeLater(slowLine::close);
    stage.settings(
        """
        clusters:
          prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', keep: 2 bases, schedules: {expire: 0 0 4 * * ?}, flush-interval: 100ms}
        console:
          clusters:
            prod: {replicas: [%s]}
            slow: {source: {endpoints: %s, command-timeout: 20s}}
        """,
        endpoint, endpoint, slowLine.endpoint());
    stage.agent();
    first = etcd.put("/a/key", "1");
    stage.awaitBackup("backups", first);
    etcd.putWithLease("/a/key", "2");

    stage.awaitBackup("backups", etcd.connection().revision());
    stage.console();
    api = Script.loggedIn(stage.link());
    await()
        .atMost(Stage.PATIENCE)
        .until(() -> api.json(PROD).at("/summary/recoveryPointSeconds").isNumber());
  }

  @AfterAll
  void stop() throws IOException {
    stage.close();
  }

  private JsonNode run(String action, Map<String, String> form) throws Exception {
    HttpResponse<String> started = api.post("/api/v1" + PROD + "/actions/" + action, form);
    assertThat(started.statusCode()).as(started.body()).isEqualTo(202);
    String job = "/jobs/" + Script.parse(started).path("id").asText();
    return await()
        .atMost(Stage.PATIENCE)
        .until(() -> api.json(job), found -> !found.path("state").asText().equals("running"));
  }

  @Test
  void theRoutesHaveTheFieldsThatAreDocumented() throws Exception {
    etcd.fill("/documented/", 200);
    stage.awaitBackup("backups", etcd.deletePrefix("/documented/"));
    Map<String, JsonNode> answers = new LinkedHashMap<>();
    // A mass deletion is listed only until its keys are back.
    answers.put(
        "…/moments",
        await()
            .atMost(Stage.PATIENCE)
            .until(
                () -> api.json(PROD + "/moments"),
                found -> !found.path("massDeletions").isEmpty()));
    etcd.fill("/documented/", 200); // or "the last mass deletion" has two meanings in another test
    answers.put("/jobs/ID", run("inspect", Map.of()));
    assertThat(run("drill", Map.of()).path("state").asText()).isEqualTo("done");
    assertThat(run("mark", Map.of("at", Long.toString(first))).path("state").asText())
        .isEqualTo("done");
    for (String path : List.of("/session", "/clusters", "/activity")) {
      answers.put(path, api.json(path));
    }
    answers.put("/clusters/NAME", api.json(PROD));
    for (String path :
        List.of(
            "inspections",
            "users",
            "leases",
            "replicas",
            "keys?prefix=/a/&details=true",
            "key?key=/a/key",
            "history?key=/a/key",
            "compare?key=/a/key&from=" + first,
            "changes?at=" + first,
            "usage?measure=size",
            "backups",
            "search?text=key",
            "restore?target=recover")) {
      answers.put("…/" + path.replaceFirst("\\?.*", ""), api.json(PROD + "/" + path));
    }

    List<String> rows = Files.readAllLines(DOCUMENT);
    answers.forEach(
        (route, answer) -> {
          String row =
              rows.stream()
                  .filter(line -> line.startsWith("| `" + route + "` |"))
                  .findFirst()
                  .orElseThrow(() -> new AssertionError(route));
          String fields = row.substring(row.lastIndexOf(" | "));
          Set<String> documented =
              Pattern.compile("\\w+")
                  .matcher(fields)
                  .results()
                  .map(MatchResult::group)
                  .collect(Collectors.toSet());
          assertThat(names(answer, new TreeSet<>()))
              .as(route)
              .containsExactlyInAnyOrderElementsOf(documented);
        });
  }

  /**
   * The names of all fields, except those within parts that the document describes once for all.
   */
  private static Set<String> names(JsonNode node, Set<String> found) {
    node.propertyStream().forEach(field -> found.add(field.getKey()));
    if (node.isArray()) {
      node.forEach(item -> names(item, found));
    }
    node.propertyStream()
        .filter(
            field ->
                !Set.of("summary", "failure", "backupVerdict", "deletions")
                    .contains(field.getKey()))
        .forEach(field -> names(field.getValue(), found));
    return found;
  }

  @Test
  void theOverviewSaysWhetherTheClusterCanBeRestored() throws Exception {
    // The oldest point is given as a full second, so the backup must be older than one.
    Instant older = Instant.now().plusSeconds(1);
    await().until(() -> Instant.now().isAfter(older));
    etcd.put("/overview", "1");

    JsonNode backedUp =
        await()
            .atMost(Stage.PATIENCE)
            .until(
                () -> api.json(PROD).path("restore"),
                found ->
                    found.path("answer").asText().equals("yes")
                        && Instant.parse(found.path("newest").asText()).isAfter(older));

    assertThat(Instant.parse(backedUp.path("oldest").asText())).isBefore(older);
    assertThat(api.json("/clusters/slow").at("/restore/answer").asText()).isEqualTo("no");
  }

  @Test
  void keysAreMeasuredAndSearchedNowAndAtACompactedRevision() throws Exception {
    etcd.fill("/sized/many/", 5000);
    etcd.put("/sized/few/App1", "12345");
    etcd.put("/sized/few/deep/b", "123");
    etcd.put("/sized/secret", "{\"kind\":\"Secret\",\"data\":{}}");
    long then = etcd.put("/sized/text-app1", "hello");
    String sizes = PROD + "/keys?prefix=/sized/&details=true";

    assertThat(
            rows(api.json(sizes).path("details"), "path", "keys", "bytes", "precision", "preview"))
        .containsExactly(
            "/sized/few/ 2 8 exact",
            "/sized/many/ 5000 0 estimated",
            "/sized/secret 1 27 exact",
            "/sized/text-app1 1 5 exact hello");
    assertSearches("");

    etcd.deletePrefix("/sized/few/");
    long deleted = etcd.deletePrefix("/sized/text-app1");
    stage.awaitBackup("backups", deleted);
    etcd.connection().compact(deleted);

    assertThat(api.json(PROD + "/search?text=app1").path("matches")).isEmpty();
    assertSearches("&at=" + then);
    assertThat(
            rows(
                api.json(sizes + "&at=" + then).path("details"),
                "path",
                "keys",
                "bytes",
                "precision"))
        .containsExactly(
            "/sized/few/ 2 8 exact",
            "/sized/many/ 5000 0 exact",
            "/sized/secret 1 27 exact",
            "/sized/text-app1 1 5 exact");
  }

  private void assertSearches(String moment) throws Exception {
    assertThat(searchToTheEnd("text=aPP1" + moment))
        .containsExactly("/sized/few/App1", "/sized/text-app1");
    assertThat(searchToTheEnd("text=app1&prefix=/sized/few/" + moment))
        .containsExactly("/sized/few/App1");
    assertThat(searchToTheEnd("text=y/49" + moment)).hasSize(111).doesNotHaveDuplicates();
  }

  private List<String> searchToTheEnd(String query) throws Exception {
    List<String> keys = new ArrayList<>();
    for (String from = ""; ; ) {
      JsonNode page =
          api.json(PROD + "/search?" + query + "&from=" + URLEncoder.encode(from, UTF_8));
      assertThat(page.path("matches")).hasSizeLessThanOrEqualTo(100);
      keys.addAll(page.findValuesAsText("key"));
      if (page.path("next").isNull()) {
        return keys;
      }
      from = page.path("next").asText();
    }
  }

  /** Some fields of each object in an array, joined by blanks. */
  private static List<String> rows(JsonNode array, String... fields) {
    return array
        .valueStream()
        .map(
            row ->
                Stream.of(fields)
                    .map(field -> row.at("/" + field).asText())
                    .collect(Collectors.joining(" "))
                    .strip())
        .toList();
  }

  @Test
  void changesHaveTimesAndFiltersAndTheirDeletionsAreMoments() throws Exception {
    etcd.fill("/log/gone/", 3);
    long before = etcd.put("/log/kept", "1");
    Instant began = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    long changed = etcd.put("/log/kept", "2");
    long deleted = etcd.deletePrefix("/log/gone/");
    long added = etcd.put("/log/new", "1");
    stage.awaitBackup("backups", added);
    String changes = PROD + "/changes?prefix=/log/&at=" + before;

    JsonNode newestFirst = api.json(changes + "&sort=time").path("changes");
    JsonNode filtered = api.json(changes + "&kind=deleted&text=E/1");

    assertThat(rows(newestFirst, "key", "last/revision"))
        .containsExactly(
            "/log/new " + added,
            "/log/gone/0 " + deleted,
            "/log/gone/1 " + deleted,
            "/log/gone/2 " + deleted,
            "/log/kept " + changed);
    assertThat(rows(newestFirst, "last/at"))
        .map(Instant::parse)
        .allMatch(at -> !at.isBefore(began));
    assertThat(api.json(PROD + "/key?key=/log/new&details=true").at("/stored/changedAt"))
        .isEqualTo(newestFirst.at("/0/last/at"));
    assertThat(filtered.findValuesAsText("key")).containsExactly("/log/gone/1");
    assertThat(api.json(changes + "&kind=added").findValuesAsText("key"))
        .containsExactly("/log/new");
    JsonNode moments =
        await()
            .atMost(Stage.PATIENCE)
            .until(
                () -> api.json(PROD + "/moments"),
                page -> page.at("/deletions/complete").asBoolean());
    assertThat(rows(moments.path("moments"), "kind", "revision", "text"))
        .contains("deletion " + changed + " 3 keys deleted in /log/gone/");
    assertThat(rows(moments.at("/deletions/items"), "text", "undo/path", "undo/parameters/at"))
        .contains(
            "3 keys below /log/gone/ "
                + PROD
                + "/actions/restore-prefix before deletion "
                + deleted);
  }

  @Test
  void aRecoveryIsPlannedWithTheMembersOfTheBackup() throws Exception {
    etcd.fill("/mass/", 200);
    long deleted = etcd.deletePrefix("/mass/");
    stage.awaitBackup("backups", deleted);

    JsonNode page =
        api.json(PROD + "/restore?target=recover&hosts=a,+b&at=before+the+last+mass+deletion");

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(
                        rows(api.json(PROD + "/moments").path("massDeletions"), "revision", "text"))
                    .first()
                    .asString()
                    .startsWith((deleted - 1) + " 200 keys that begin with /mass/"));
    assertThat(page.at("/recovery/point/revision").asLong()).isEqualTo(deleted - 1);
    assertThat(page.at("/recovery/point/lostRevisions").asLong()).isEqualTo(1);
    assertThat(page.at("/recovery/newRevision").asLong()).isEqualTo(2_000_000_000L);
    assertThat(rows(page.at("/recovery/members"), "name")).containsExactly("m1");
    assertThat(page.path("command").asText())
        .startsWith("lodestone recover")
        .contains("--at " + (deleted - 1), "--hosts a,b")
        .doesNotContain("--replace-running");
  }

  @Test
  void aPutHoldsOnlyForTheRevisionThatWasSeen() throws Exception {
    Map<String, String> form =
        Map.of("key", "\\xff", "value", "\\x00\\r\\n", "encoding", "escaped", "revision", "0");

    assertThat(api.post("/api/v1" + PROD + "/key", form).statusCode()).isEqualTo(200);
    HttpResponse<String> again = api.post("/api/v1" + PROD + "/key", form);

    assertThat(again.statusCode()).isEqualTo(409);
    assertThat(Script.parse(again).at("/error/hint").asText())
        .contains("a key with this name exists already");
    assertThat(api.get("/api/v1" + PROD + "/value?key=%5Cxff").body()).isEqualTo("\0\r\n");
  }

  @Test
  void aValueThatIsTooLargeForEtcdIsRefusedWithItsReason() throws Exception {
    HttpResponse<String> answer =
        api.post(
            "/api/v1" + PROD + "/key",
            Map.of("key", "large", "value", "x".repeat(1_600_000), "revision", "0"));

    assertThat(answer.statusCode()).isEqualTo(422);
    assertThat(answer.body()).contains("request is too large");
  }

  @ParameterizedTest
  @CsvSource({
    "key,400,key is missing",
    "key?key=a&format=xml,400,use one of yaml",
    "key?key=a&version=-1,400,version",
    "keys?at=0,422,revision 0",
    "keys?at=-5,400,at",
    "keys?at=1&lineage=nonsense,404,no lineage",
    "history?key=a&before=x,400,before",
    "leases?from=1e3,400,from",
    "actions/explode,404,no action",
    "actions/defragment?member=1,404,no member",
    "actions/cutover,404,no migration",
    "actions/restore-prefix?prefix=/nothing/&at=2,422,/nothing/"
  })
  void aWrongRequestNamesItsCause(String path, int status, String cause) throws Exception {
    HttpResponse<String> answer = api.get("/api/v1" + PROD + "/" + path);

    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(answer.body()).contains(cause, "\"hint\"");
  }

  @Test
  void aCompactionBeyondTheClusterOrItsBackupIsRefused() throws Exception {
    JsonNode plan = api.json(PROD + "/actions/compact?revision=1000000");

    assertThat(plan.path("conditions").findValuesAsText("met"))
        .containsExactly("true", "false", "false");
    assertThat(
            api.post("/api/v1" + PROD + "/actions/compact", Map.of("revision", "1000000"))
                .statusCode())
        .isEqualTo(409);
  }

  @Test
  void aClusterThatHangsTakesOnlyAFewThreadsAndDelaysNoOtherPage() throws Exception {
    api.json("/clusters/slow/keys");
    slowLine.silence();
    ExecutorService people = Executors.newCachedThreadPool();
    List<Future<Integer>> requests =
        IntStream.range(0, 10)
            .mapToObj(i -> people.submit(() -> api.get("/api/v1/clusters/slow/keys").statusCode()))
            .toList();
    try {
      await()
          .atMost(Stage.PATIENCE)
          .until(() -> requests.stream().filter(Future::isDone).count() == 4);

      api.json(PROD + "/keys");
      api.json("/clusters/slow");

      assertThat(requests).filteredOn(request -> !request.isDone()).hasSize(6);
    } finally {
      slowLine.heal();
      people.shutdown();
    }
  }
}
