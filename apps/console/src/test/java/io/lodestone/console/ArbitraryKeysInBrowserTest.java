package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import io.lodestone.api.KeyText;
import io.lodestone.console.text.Link;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes arbitrary keys through the links and forms that name a key. Each has twins that a careless
 * reader would take for it, and the whole keyspace is compared after each change. {@code
 * -Dlodestone.seed} draws other keys.
 */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
final class ArbitraryKeysInBrowserTest {
  private static final long SEED = Long.getLong("lodestone.seed", 1);
  private static final String PROD = "/clusters/prod";
  private static final List<String> ENDS =
      List.of(
          "\u3000", " ", "\u2003", "\u00a0", "\\n", "\\x00", "\\xff", "*", "\\\\", "+", "\\x1f",
          "e\u0301");
  private static final List<String> PARTS =
      List.of(
          "a", "%41", "&b=", "#", "?", "\"", "'", "<b>", "  ", "\\r\\n", "\\u202e", "😀", "..", ";",
          "-", "\\xc3");

  private final Map<ByteString, String> expected = new HashMap<>();

  @Test
  void actsOnTheBytesOfTheKeyThatItShows(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder);
        Chromium chromium = new Chromium()) {
      String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
      Client etcd = stage.client(endpoint);
      stage.settings(
          "clusters: {prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}}",
          endpoint);
      stage.agent();
      stage.awaitBackup("backups", etcd.connection().revision());
      stage.console();
      Random random = new Random(SEED);
      List<String> ends = new ArrayList<>(ENDS);
      Collections.shuffle(ends, random);
      try (Visitor visitor = chromium.visit(stage.link())) {
        for (String end : ends) {
          ByteString stem = stem(random);
          ByteString edge = KeyText.parse(end);
          ByteString key = (random.nextBoolean() ? edge.concat(stem) : stem).concat(edge);
          for (ByteString twin : List.of(stem, edge.concat(stem), key.concat(edge))) {
            etcd.put(twin, ByteString.copyFromUtf8("twin"));
            expected.put(twin, "twin");
          }
          takeThroughTheConsole(key, visitor, stage, etcd);
        }
      }
    }
  }

  private static ByteString stem(Random random) {
    StringBuilder text = new StringBuilder("k" + random.nextInt(1_000_000));
    random.ints(3, 0, PARTS.size()).forEach(part -> text.append(PARTS.get(part)));
    return KeyText.parse(text + "z");
  }

  private void takeThroughTheConsole(ByteString key, Visitor visitor, Stage stage, Client etcd) {
    String shown = KeyText.of(key);
    visitor.open(PROD + "/keys").follow("New key").type("Key", shown).type("Value", "first");
    visitor.press("Save…").press("Save").sees("Download");
    long created = judge(etcd, key, "first");

    exactly(visitor.open(PROD + "/keys"), ".entries a", shown).click();
    visitor.sees("first").follow("History").follow("Current value").follow("Edit");
    visitor.type("Value", "second").press("Save…").press("Keep editing").press("Save…");
    visitor.press("Save").sees("Download");
    judge(etcd, key, "second");

    visitor.open(PROD + "/keys").type("Part of a key name", shown).press("Search");
    exactly(visitor, ".tree a", shown).click();
    visitor.sees("second").follow("History").press("Compare").follow("Open revision " + created);
    visitor.follow("Bring this back…").confirm("Bring back").follow("Continue").sees("first");
    long restored = judge(etcd, key, "first");

    visitor.follow("Delete…").confirm("Delete the key");
    expected.remove(key);
    assertThat(etcd.everything()).as("seed %d, %s", SEED, shown).isEqualTo(expected);

    stage.awaitBackup("backups", etcd.connection().revision());
    visitor.open(Link.to(PROD + "/changes").with("at", restored).href());
    visitor.follow("Bring back the state before this…").confirm("Bring back");
    judge(etcd, key, "first");
  }

  private static Locator exactly(Visitor visitor, String links, String shown) {
    return visitor.page().locator(links).all().stream()
        .filter(link -> link.locator("bdi").first().innerText().equals(shown))
        .findFirst()
        .orElseThrow(() -> new AssertionError("seed " + SEED + ": no link shows " + shown));
  }

  /** Checks that only this key has changed, and returns the cluster's revision. */
  private long judge(Client etcd, ByteString key, String value) {
    expected.put(key, value);
    assertThat(etcd.everything()).as("seed %d, %s", SEED, KeyText.of(key)).isEqualTo(expected);
    return etcd.connection().revision();
  }
}
