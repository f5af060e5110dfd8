package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.lodestone.api.KeyText;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.console.audit.AuditEntry;
import io.lodestone.console.text.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The keys of a stock etcd, now and in its backup. */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KeysInBrowserTest {
  @AutoClose private final Chromium chromium = new Chromium();
  @AutoClose private Stage stage;
  private Console console;
  private Client etcd;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
    etcd = stage.client(endpoint);
    stage.settings(
        """
        clusters:
          prod:
            source: {endpoints: %s}
            repository: file:FOLDER/backups
            flush-interval: 100ms
            idle-interval: 200ms
            keep: any point for 48 h
            schedules: {expire: 0 0 4 * * ?}
        """,
        endpoint);
    stage.agent();
    stage.awaitBackup("backups", etcd.put("/first", "1"));
    console = stage.console();
  }

  @AfterAll
  void stopBeforeTheFolderGoes() throws IOException {
    stage.close();
  }

  private Visitor visit(String path) throws Exception {
    return chromium.visit(stage.newLink(console)).open("/clusters/prod" + path);
  }

  @Test
  void theTreeLeadsToAValueInEachOfItsFormats() throws Exception {
    etcd.put("/tree/web/limits", "{\"ratio\":1.10,\"big\":12345678901234567890,\"tags\":[]}");
    IntStream.range(0, 130)
        .forEach(i -> etcd.put(String.format(Locale.ROOT, "/tree/many/k%03d", i), "v"));
    try (Visitor visitor = visit("/keys")) {
      visitor.choose("tree/").sees("many/", "130 keys", "web/").seesNo("limits").inspect("keys");
      visitor
          .choose("many/")
          .sees("k099")
          .seesNo("k100")
          .follow("More keys")
          .sees("k100", "k129")
          .seesNo("k099")
          .picture("keys-next")
          .follow("First page")
          .sees("k000");
      visitor
          .type("Part of a key name", "K12")
          .press("Search")
          .sees("10 found in 130 keys", "/tree/many/k129")
          .inspect("search")
          .type("Part of a key name", "/tree/w")
          .press("Open as prefix")
          .seesNo("many/")
          .choose("web/")
          .choose("limits");
      visitor.sees("\"ratio\": 1.10,", "12345678901234567890").inspect("key");
      visitor
          .follow("Text")
          .sees("{\"ratio\":1.10,")
          .follow("Hex")
          .sees("7b 22 72 61")
          .inspect("key-hex");
    }
  }

  @Test
  void aKeyIsCreatedEditedAndDeletedWithAnAuditTrail() throws Exception {
    try (Visitor visitor = visit("/keys?prefix=/edit/")) {
      visitor
          .follow("New key")
          .type("Key", "/edit/a")
          .type("Value", "\none\ntwo\n")
          .inspect("edit")
          .press("Save…")
          .press("Save")
          .sees("two");
      assertThat(etcd.get("/edit/a")).contains("\none\ntwo\n");
      visitor.follow("Edit").press("Save…").press("Save").sees("Version");
      KeyValue unchanged = etcd.row("/edit/a").orElseThrow();
      assertThat(unchanged.getValue().toStringUtf8()).isEqualTo("\none\ntwo\n");

      visitor
          .follow("Delete…")
          .sees("Deletes this key", "two")
          .inspect("delete")
          .confirm("Delete the key")
          .inspect("job");

      assertThat(etcd.get("/edit/a")).isEmpty();
      assertThat(stage.audit().subList(0, 2))
          .extracting(
              AuditEntry::user,
              AuditEntry::action,
              AuditEntry::subject,
              AuditEntry::revision,
              AuditEntry::result)
          .containsExactly(
              tuple(
                  System.getProperty("user.name"),
                  "delete-key",
                  "/edit/a",
                  unchanged.getModRevision(),
                  "done"),
              tuple(
                  System.getProperty("user.name"),
                  "delete-key",
                  "/edit/a",
                  unchanged.getModRevision(),
                  "started"));
      visitor.follow("Activity").sees("delete-key", "put-key").inspect("activity");
      visitor
          .open("/clusters/prod/history?key=/first")
          .follow("Console activity")
          .sees("No matching activity");
      visitor
          .type("Key, user, action or cluster", "Delete")
          .press("Filter")
          .sees("/edit/a")
          .seesNo("put-key");
    }
  }

  @Test
  void theSwitchBetweenTextAndEscapedKeepsEveryByte() throws Exception {
    etcd.put("/switch", "C:\\new\r\nsecond\r\n");
    try (Visitor visitor = visit("/edit?key=/switch")) {
      Locator value = visitor.sees("CRLF").page().locator("#value");
      visitor.page().locator("#view-escaped").click();
      PlaywrightAssertions.assertThat(value).hasValue("C:\\\\new\\r\\n\nsecond\\r\\n\n");
      visitor.picture("edit-escaped").page().waitForLoadState();
      visitor.page().locator("#view-text").click();
      PlaywrightAssertions.assertThat(value).hasValue("C:\\new\nsecond\n");
      visitor.press("Save…").sees("The values are identical").press("Save").sees("Download");
      assertThat(etcd.get("/switch")).contains("C:\\new\r\nsecond\r\n");

      etcd.put("/switch", "a\0b");
      visitor.follow("Edit").page().locator("#view-text").click();
      visitor.sees("The value stays escaped").press("Save…").sees("The values are identical");
    }
  }

  @Test
  void savingShowsTheDifferenceFirstAndWarnsOfBrokenJson() throws Exception {
    etcd.put("/json", "{\"limit\": 1}");
    try (Visitor visitor = visit("/edit?key=/json")) {
      visitor
          .type("Value", "{\"limit\": 2,}")
          .press("Save…")
          .sees("the new one is not", "line 1, column 14")
          .inspect("save");
      assertThat(visitor.page().locator("del, ins").allInnerTexts())
          .containsExactly("{\"limit\": 1}", "{\"limit\": 2,}");
      assertThat(etcd.get("/json")).contains("{\"limit\": 1}");

      visitor.press("Keep editing");
      assertThat(visitor.page().locator("#value").inputValue()).isEqualTo("{\"limit\": 2,}");
      visitor
          .type("Value", "{\"limit\": 2}")
          .press("Save…")
          .seesNo("is not")
          .press("Save")
          .sees("Download");
      assertThat(etcd.get("/json")).contains("{\"limit\": 2}");
    }
  }

  @Test
  void ofTwoPeopleWhoEditOneKeyTheSecondSeesTheConflictAndKeepsTheText() throws Exception {
    long lease = etcd.putWithLease("/shared", "before");
    try (Visitor first = visit("/edit?key=/shared");
        Visitor second = visit("/edit?key=/shared")) {
      first.type("Value", "of the first").press("Save…").press("Save").sees("of the first");
      second
          .type("Value", "of the second")
          .press("Save…")
          .sees("Someone else changed", "of the first")
          .inspect("conflict");
      assertThat(etcd.get("/shared")).contains("of the first");

      second.press("Save…").press("Save").sees("Version");

      assertThat(etcd.get("/shared")).contains("of the second");
      assertThat(etcd.row("/shared").orElseThrow().getLease()).isEqualTo(lease);
      first.follow("Delete…").sees("Someone else has changed it");
      assertThat(first.button("Delete the key").isDisabled()).isTrue();
    }
  }

  @Test
  void keepsAConcurrentChangeWhenTheEditorIsReachedByBack() throws Exception {
    etcd.put("/back", "before");
    try (Visitor visitor = visit("/edit?key=/back")) {
      visitor.type("Value", "mine").press("Save…");
      etcd.put("/back", "theirs");
      visitor.page().goBack();

      // A cached page has the old revision, and is refused. A reloaded one has the new value.
      visitor.press("Save…");
      if (visitor.button("Save").count() > 0) {
        visitor.press("Save").sees("Download");
      }
    }
    assertThat(etcd.get("/back")).contains("theirs");
  }

  @Test
  void theHistoryReachesBeyondACompactionAndAnyVersionComesBack() throws Exception {
    long first = etcd.put("/history", "colour: red\nsize: 1");
    etcd.put("/history", "colour: blue\nsize: 1");
    etcd.deletePrefix("/history");
    long last = etcd.put("/history", "colour: green\nsize: 1");
    stage.awaitBackup("backups", last);
    etcd.connection().compact(last);
    try (Visitor visitor = visit("/key?key=/history")) {
      visitor.follow("History").sees("created", "deleted", "version 2").inspect("history");
      visitor.page().getByLabel("Compare from revision " + first).check();
      visitor.press("Compare").inspect("compare");
      assertThat(visitor.page().locator("del").allInnerTexts()).containsExactly("colour: red");
      assertThat(visitor.page().locator("ins").allInnerTexts()).containsExactly("colour: green");

      visitor
          .follow("Open revision " + first)
          .sees("It has changed since")
          .follow("Bring this back…")
          .confirm("Bring back");

      assertThat(etcd.get("/history")).contains("colour: red\nsize: 1");
    }
  }

  @Test
  void theSliderShowsWhatWasDeletedAndBringsItBack() throws Exception {
    etcd.put("/lost/a", "1");
    etcd.put("/lost/deep/b", "2");
    long intact = etcd.put("/lost/c", "3");
    long second = stage.awaitBackup("backups", intact).getEpochSecond() + 1;
    await()
        .atMost(Stage.PATIENCE)
        .until(() -> stage.awaitBackup("backups", intact).getEpochSecond() > second + 1);
    etcd.deletePrefix("/lost/");
    stage.awaitBackup("backups", etcd.put("/lost/c", "newer"));
    try (Visitor visitor = visit("/keys?prefix=/lost/")) {
      visitor.seesNo("deep/").page().getByLabel("Point in the backup").fill(Long.toString(second));
      visitor.sees("Past", "deep/").inspect("keys-past");
      visitor.page().keyboard().press("ArrowRight");
      visitor
          .page()
          .waitForURL(
              url -> url.contains(String.format(Locale.ROOT, "%02d+UTC", (second + 1) % 60)));
      visitor
          .follow("Changes since then")
          .sees("2 deleted", "1 changed", "/lost/deep/b")
          .inspect("changes");

      visitor
          .follow("Bring this back…")
          .sees("Creates 2 missing keys, overwrites 0")
          .inspect("bring-back");
      visitor.page().getByLabel("Also overwrite").check();
      visitor
          .sees("overwrites 1", "--overwrite")
          .confirm("Bring back")
          .follow("Continue")
          .sees("deep/");
    }
    assertThat(
            Stream.of("/lost/a", "/lost/deep/b", "/lost/c").flatMap(key -> etcd.get(key).stream()))
        .containsExactly("1", "2", "3");
  }

  @Test
  void aDeletionIsATickAndIsUndoneFromChanges() throws Exception {
    etcd.fill("/undo/gone/", 12);
    long before = etcd.put("/undo/edited", "old");
    long edited = etcd.put("/undo/edited", "new");
    stage.awaitBackup("backups", etcd.deletePrefix("/undo/gone/"));
    try (Visitor visitor = visit("/changes")) {
      visitor.sees("Recent deletions", "12 keys below /undo/gone/").picture("deletions");
      visitor.page().locator(".tick.deletion[title$='12 keys deleted in /undo/gone/']").click();
      visitor
          .sees("from revision " + edited, "12 deleted")
          .follow("Bring back the state before this…")
          .sees("Creates 12 missing keys")
          .confirm("Bring back");
      stage.awaitBackup("backups", etcd.connection().revision());
      visitor
          .open("/clusters/prod/changes?prefix=/undo/&at=" + before)
          .follow("13 changed")
          .sees("/undo/edited");
      visitor.type("Part of a key name", "edit").press("Filter").seesNo("/undo/gone/");
      visitor.follow("Bring back the state before this…").sees("set back").confirm("Bring back");
    }
    assertThat(etcd.get("/undo/gone/11")).isPresent();
    assertThat(etcd.get("/undo/edited")).contains("old");
  }

  @Test
  void aDeletionOfMoreKeysThanChangesShowsIsUndoneAsAWhole() throws Exception {
    etcd.fill("/many/a/", 310);
    long before = etcd.put("/many/b", "last");
    stage.awaitBackup("backups", etcd.deletePrefix("/many/"));
    try (Visitor visitor = visit("/changes?at=" + before)) {
      visitor
          .sees("and 11 more")
          .follow("Bring back the state before this…")
          .sees("Creates 311 missing keys");
    }
  }

  @Test
  void theOverviewBeginsWithTheBackupAndOnlyPagesAboutThePastHaveTheSlider() throws Exception {
    try (Visitor visitor = visit("")) {
      visitor.sees("Yes.", "Data at risk").inspect("overview");
      assertThat(visitor.page().locator("main h2").first().innerText()).isEqualTo("Can I restore?");
      assertThat(visitor.page().locator(".tabs a").allInnerTexts())
          .filteredOn(tab -> visitor.follow(tab).page().locator("#moment").count() > 0)
          .containsExactly("Keys", "Changes", "Restore");
    }
  }

  @Test
  void aWatchShowsChangesAsTheyHappen() throws Exception {
    try (Visitor visitor = visit("/watch?prefix=/live/")) {
      visitor.sees("Watching");
      etcd.put("/elsewhere", "no");
      etcd.put("/live/<img src=x onerror=alert(1)>", "<script>alert(2)</script>");
      etcd.deletePrefix("/live/");
      visitor
          .sees("2 changes", "delete", "<img src=x onerror=alert(1)>", "<script>alert(2)</script>")
          .seesNo("elsewhere")
          .inspect("watch");
    }
  }

  @Test
  void uglyKeysAndValuesStayTextAndSurviveTheForm() throws Exception {
    ByteString bytes = KeyText.parse("\\x00\\xff\\r\\n<b>&amp;\\\\ ");
    List<String> keys =
        List.of(
            "/ugly/" + "long".repeat(750),
            "/ugly/مفتاح-\\u202egpj.exe",
            "/ugly/\\x00\\x1b[2J\\n",
            "/ugly/\"><script>alert(1)<\\x2fscript>",
            "/ugly/a+b c&d=%41#?\\x20",
            "/ugly/\\xff\\xfe",
            "/ugly/0O1lI");
    keys.forEach(key -> etcd.put(KeyText.parse(key), bytes));
    try (Visitor visitor = visit("/keys?prefix=/ugly/")) {
      visitor
          .sees("\\u202egpj.exe", "\\x00\\x1b[2J\\n", "\"><script>alert(1)</")
          .inspect("ugly-keys");
      visitor.choose("longlong").sees("Show the full key").inspect("ugly-key");
      visitor.follow("History").picture("ugly-history");
      visitor.follow("Current value").follow("Delete…").picture("ugly-delete");
      for (String key : keys) {
        visitor
            .open(Link.to("/clusters/prod/key").with("key", key).href())
            .follow("Edit")
            .press("Save…")
            .press("Save")
            .sees("Download");
        assertThat(etcd.row(key).orElseThrow())
            .extracting(KeyValue::getVersion, KeyValue::getValue)
            .containsExactly(2L, bytes);
      }
      visitor.follow("Activity").picture("ugly-activity");
      visitor.open("/clusters/prod/usage?prefix=/ugly/&measure=size").picture("ugly-usage");
    }
  }

  @Test
  void wrongInputIsExplained() throws Exception {
    try (Visitor visitor = visit("/keys")) {
      visitor
          .type("Time in UTC, or revision", "last tuesdayish")
          .press("Go")
          .sees("last tuesdayish")
          .inspect("error");
      visitor
          .type("Time in UTC, or revision", "2001-01-01 12:00")
          .press("Go")
          .sees("That did not work", "2001-01-01");
      visitor
          .type("Time in UTC, or revision", "99,999,999")
          .press("Go")
          .sees("That did not work", "99999999");
      visitor
          .follow("Now")
          .type("Part of a key name", "C:\\data")
          .press("Search")
          .sees("has a backslash");
      visitor
          .open("/clusters/prod/edit")
          .type("Key", "bad\\key")
          .type("Value", "typed with care")
          .press("Save…")
          .sees("has a backslash");
      assertThat(visitor.page().locator("#value").inputValue()).isEqualTo("typed with care");
      visitor.open("/clusters/none/keys").sees("There is no cluster 'none'");
      visitor.open("/nowhere").sees("There is no such page");
    }
  }

  @Test
  void usageNamesTheLargestValuesAndTheMostWrittenKeys() throws Exception {
    etcd.put("/usage/large/value", "x".repeat(300_000));
    etcd.put("/usage/small/value", "x");
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    try (Visitor visitor = visit("/usage?prefix=/usage/")) {
      visitor
          .press("Measure sizes")
          .sees("2 keys", "/usage/large/value", "293 KiB")
          .inspect("usage");
      Future<?> unused =
          writer.scheduleAtFixedRate(
              () -> etcd.put("/usage/hot/key", "x"), 0, 100, TimeUnit.MILLISECONDS);
      visitor.press("Count writes").sees("Most written keys", "/usage/hot/key");
    } finally {
      writer.shutdown();
    }
  }

  @Test
  void theBackupIsVerifiedDrilledAndMarked() throws Exception {
    long revision = etcd.put("/marked", "1");
    stage.awaitBackup("backups", revision);
    try (Visitor visitor = visit("/backups")) {
      visitor
          .sees("Keeps any point for 2 d", "removes no restore points")
          .follow("Verify…")
          .sees("no load on the cluster")
          .confirm("Verify the backup")
          .sees("is intact");
      visitor
          .follow("Continue")
          .follow("Run a drill…")
          .confirm("Run a restore drill")
          .sees("The drill passed at revision");
      visitor
          .follow("Continue")
          .type("Time or revision to mark", Long.toString(revision))
          .press("Mark…")
          .confirm("Mark revision " + revision);
      visitor.follow("Continue").sees("Revision " + revision).seesNo("never").inspect("backups");
      PlaywrightAssertions.assertThat(
              visitor
                  .follow("Keys")
                  .page()
                  .locator(".tick.mark[title$='Marked revision " + revision + "']"))
          .hasCount(1);
      // The agent marks the mass deletions of other tests too.
      visitor.follow("Backups").page().locator("a[href$='unmark?at=" + revision + "']").click();
      visitor
          .confirm("Unmark revision " + revision)
          .follow("Continue")
          .seesNo("Revision " + revision + " marked");
      visitor
          .follow("Plan a restore")
          .choose("A new etcd cluster")
          .sees("--initial-cluster m1=http://127.0.0.1:", "--bump-revision auto")
          .inspect("restore");
      visitor
          .type("Members and their peer URLs", "a=http://10.0.0.7:2380")
          .type("Empty directory", "/data/new one")
          .sees("--initial-cluster a=http://10.0.0.7:2380", "--data-dir '/data/new one'");
      visitor.page().getByLabel("Bump the revision").uncheck();
      visitor.sees("--bump-revision 0").picture("restore-typed");
      visitor
          .choose("The whole cluster, in place")
          .sees("Revision 2,000,000,000", "lodestone recover")
          .inspect("recover");
      visitor.page().getByLabel("SSH hosts").fill("root@a root@b");
      visitor.sees("--hosts root@a,root@b");
    }
  }
}
