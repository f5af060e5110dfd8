package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Presses each button that undoes something: with a double click, and once more after Back. Then
 * the set of keys must be back, and nothing else in the whole keyspace may have changed.
 */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UndoInBrowserTest {
  private static final String PROD = "/clusters/prod";

  @AutoClose private final Chromium chromium = new Chromium();
  private Stage stage;
  private Client etcd;
  private Visitor visitor;
  private int folders;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
    etcd = stage.client(endpoint);
    stage.settings(
        "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}}",
        endpoint);
    stage.agent();
    stage.awaitBackup("backups", etcd.put("/first", "1"));
    stage.console();
    visitor = chromium.visit(stage.link());
    stage.closeLater(visitor::close);
  }

  @AfterAll
  void stop() throws IOException {
    stage.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", PROD, PROD + "/restore", PROD + "/changes"})
  void bringsBackOnlyTheDeletionOfARow(String page) throws IOException {
    String folder = "/rows" + folders++ + "/";
    etcd.fill(folder + "a", 10);
    etcd.put(folder + "edited", "old");
    etcd.put(folder + "later", "old");
    etcd.deletePrefix(folder + "a");
    awaitBackup();
    Locator row = visitor.open(page).page().locator(".deletions li");
    row.filter(new Locator.FilterOptions().setHasText("10 keys below " + folder))
        .locator(".button")
        .click();
    visitor.sees("Creates 10 missing keys");

    // The row means the same, whatever happens before it is confirmed.
    etcd.put(folder + "edited", "good");
    etcd.deletePrefix(folder + "later");
    etcd.put(folder + "a3", "");
    awaitBackup();

    confirmAndJudge(all -> numbered(folder + "a", 10).forEach(key -> all.put(key, "")));
  }

  @Test
  void undoesOnlyTheKeysOfATransaction() throws IOException {
    List.of("/app/mode", "/flags/beta", "/billing/rate", "/users/left")
        .forEach(key -> etcd.put(key, "old"));
    long before = etcd.connection().revision();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(key("/app/mode")).setValue(key("wrong"));
    txn.addSuccessBuilder().getRequestPutBuilder().setKey(key("/app/new")).setValue(key("wrong"));
    txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key("/flags/beta"));
    var unused = etcd.connection().write(KVGrpc.getTxnMethod(), txn.build());
    etcd.put("/billing/rate", "new");
    etcd.deletePrefix("/users/left");
    awaitBackup();

    visitor.open(PROD + "/changes?at=" + before).page().locator("a.undo").last().click();
    visitor.sees("/app/mode", "/flags/beta").seesNo("/billing/rate").inspect("undo-transaction");

    confirmAndJudge(
        all -> {
          all.put(key("/app/mode"), "old");
          all.put(key("/flags/beta"), "old");
          all.remove(key("/app/new"));
        });
  }

  @Test
  void bringsBackThePartOfAPrefixThatWasDeleted() throws IOException {
    etcd.fill("/config/gone", 30);
    etcd.fill("/config/kept", 10);
    etcd.deletePrefix("/config/gone");
    etcd.put("/config/kept1", "good");
    awaitBackup();

    visitor.open(PROD + "/restore").type("Key prefix", "/config/").press("Preview…");

    confirmAndJudge(all -> numbered("/config/gone", 30).forEach(key -> all.put(key, "")));
  }

  @Test
  void letsThePersonChooseAmongSeveralDeletions() throws IOException {
    etcd.fill("/queue/old/", 25);
    etcd.deletePrefix("/queue/old/");
    etcd.fill("/queue/wanted/", 20);
    etcd.fill("/queue/stays/", 30);
    etcd.deletePrefix("/queue/wanted/");
    awaitBackup();
    Map<ByteString, String> untouched = etcd.everything();

    visitor.open(PROD + "/restore").type("Key prefix", "/queue/").press("Preview…");
    visitor.sees("Which deletion do you mean?", "25 keys", "20 keys").inspect("choices");
    assertThat(etcd.everything()).isEqualTo(untouched);
    visitor.follow("Choose…");

    confirmAndJudge(all -> numbered("/queue/wanted/", 20).forEach(key -> all.put(key, "")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys?prefix=%s&", "changes?prefix=%s&", "key?key=%s0&"})
  void bringsBackWhatAPageShowsOfThePast(String page) throws IOException {
    String folder = "/past" + folders++ + "/";
    etcd.fill(folder, 1);
    long then = etcd.put("/beside" + folder, "1");
    etcd.deletePrefix(folder);
    etcd.deletePrefix("/beside" + folder);
    etcd.put(folder + "new", "good");
    awaitBackup();

    visitor.open(PROD + "/" + page.replace("%s", folder) + "at=" + then).follow("Bring this back…");

    confirmAndJudge(all -> all.put(key(folder + "0"), ""));
  }

  private void confirmAndJudge(Consumer<Map<ByteString, String>> undo) throws IOException {
    Map<ByteString, String> expected = etcd.everything();
    undo.accept(expected);
    UndoButton button = new UndoButton(stage, visitor);

    button.doubleClick();
    assertThat(etcd.everything()).isEqualTo(expected);

    long revision = etcd.connection().revision();
    button.pressAfterBack();
    assertThat(etcd.connection().revision()).as("the revision after Back").isEqualTo(revision);
  }

  private void awaitBackup() {
    stage.awaitBackup("backups", etcd.connection().revision());
  }

  private static List<ByteString> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> key(prefix + number)).toList();
  }

  private static ByteString key(String text) {
    return KeyText.parse(text);
  }
}
