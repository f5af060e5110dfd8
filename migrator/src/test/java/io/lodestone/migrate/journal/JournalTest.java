package io.lodestone.migrate.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lodestone.api.CorruptDataException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a journal says of lines that it did not write itself. */
final class JournalTest {
  private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

  @TempDir Path folder;

  private Path file;

  @BeforeEach
  void begin() throws IOException {
    file = folder.resolve("journal");
    try (Journal journal = Journal.open(file, CLOCK)) {
      journal.begin("c1");
      journal.record(Event.ENTERED, Map.of("phase", Phase.STEADY.name()));
      journal.note(Event.REHEARSED, Map.of("proof", "HASH_KV", "millis", "12"));
    }
  }

  private void append(String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.APPEND);
  }

  /** A whole line of {@code json}. */
  private static String line(String json) {
    CRC32C crc = new CRC32C();
    crc.update(json.getBytes(StandardCharsets.UTF_8));
    return String.format(Locale.ROOT, "%08x %s\n", crc.getValue(), json);
  }

  @Test
  void saysWhatWasRecorded() throws Exception {
    MigrationState state = MigrationState.of(Journal.read(file));
    assertThat(state.source()).hasValue("c1");
    assertThat(state.phase()).hasValue(Phase.STEADY);
    assertThat(state.fenced()).isFalse();
  }

  @Test
  void aTornLastLineIsCutOff() throws Exception {
    append("0badc0de {\"at\":\"1970");
    assertThat(Journal.read(file)).hasSize(3);
    try (Journal journal = Journal.open(file, CLOCK)) {
      journal.record(Event.FENCING, Map.of());
    }
    List<JournalEntry> entries = Journal.read(file);
    assertThat(entries).hasSize(4);
    assertThat(MigrationState.of(entries).fenced()).isTrue();
  }

  @Test
  void aPowerLossThatTearsTheLastLinesKeepsAllThatWereRecorded() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(1);
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 32)) {
      Path torn = Files.copy(file, disk.root().resolve("journal"));
      for (int crash = 0; crash < 20; crash++) {
        List<JournalEntry> recorded;
        List<JournalEntry> written;
        try (Journal journal = Journal.open(torn, CLOCK)) {
          journal.record(Event.FENCING, Map.of());
          recorded = journal.entries();
          disk.crashDuring(() -> noteAndRecord(journal, random.nextInt(20)), random);
          written = journal.entries();
        }
        disk.recover();

        List<JournalEntry> found = Journal.read(torn);
        assertThat(found).hasSizeGreaterThanOrEqualTo(recorded.size());
        assertThat(found).isEqualTo(written.subList(0, found.size()));
      }
    }
  }

  private static void noteAndRecord(Journal journal, int notes) throws IOException {
    for (int i = 0; i < notes; i++) {
      journal.note(Event.ENTERED, Map.of("phase", Phase.DRAIN.name()));
    }
    journal.record(Event.FAILED, Map.of("message", "long ".repeat(150)));
  }

  @Test
  void aSectorOfZerosIsDamageOnceALaterLineShowsThatItWasSynced() throws Exception {
    try (Journal journal = Journal.open(file, CLOCK)) {
      noteAndRecord(journal, 20);
      byte[] beforeSync = Files.readAllBytes(file);
      journal.note(Event.ENTERED, Map.of("phase", Phase.ALIGN.name()));
      byte[] afterSync = Files.readAllBytes(file);
      Arrays.fill(beforeSync, 512, 1024, (byte) 0);
      Arrays.fill(afterSync, 512, 1024, (byte) 0);

      Files.write(file, beforeSync);
      assertThat(Journal.read(file)).hasSizeBetween(3, 8);
      Files.write(file, afterSync);
      assertThatThrownBy(() -> Journal.read(file)).isInstanceOf(CorruptDataException.class);
    }
  }

  @Test
  void aWholeLineWhoseChecksumDisagreesIsDamage() throws Exception {
    append("0badc0de {\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"FENCING\"}\n");
    assertThatThrownBy(() -> Journal.read(file))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("line 4 of");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"BLESSED\"}",
        "{\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"ENTERED\",\"phase\":\"BLESSED\"}",
        "{\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"ENDED\",\"outcome\":\"BLESSED\"}"
      })
  void whatALaterBuildHasWrittenIsNotCalledDamage(String json) throws Exception {
    append(line(json));
    assertThatThrownBy(() -> Journal.read(file))
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("line 4 of")
        .hasMessageContaining("BLESSED, which this build does not know");
  }

  @Test
  void anotherVersionIsNotCalledDamage() throws Exception {
    String begun = "{\"at\":\"1970-01-01T00:00:00Z\",\"event\":\"BEGUN\",\"version\":\"2\"}";
    Files.writeString(file, line(begun));
    assertThatThrownBy(() -> Journal.read(file))
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining("is not a journal of version 1");
  }

  @Test
  void aLineMayBeTornWithinACharacter() throws Exception {
    try (Journal journal = Journal.open(file, CLOCK)) {
      journal.record(Event.FAILED, Map.of("message", "kein Platz f\u00fcr \u65e5\u672c"));
    }
    byte[] whole = Files.readAllBytes(file);
    List<JournalEntry> entries = Journal.read(file);
    for (int length = whole.length - 1; whole[length - 1] != '\n'; length--) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThat(Journal.read(file)).isEqualTo(entries.subList(0, 3));
    }
  }

  /** A disk that returns other bytes loses no entry silently, not even the last one. */
  @Test
  void anyChangedByteIsCalledDamage() throws Exception {
    byte[] whole = Files.readAllBytes(file);
    Random random = new Random(38);
    for (int i = 0; i < 1_000; i++) {
      byte[] changed = whole.clone();
      changed[i % whole.length] ^= (byte) (1 + random.nextInt(255));
      Files.write(file, changed);
      assertThatThrownBy(() -> Journal.read(file))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining(file + " is damaged");
    }
  }

  /** Opening a journal cuts off what is torn, so that must not be somebody else's file. */
  @ParameterizedTest
  @ValueSource(strings = {"notes", "00000000-", "0badc0de [", "0badc0de {\t", "\u0000\u0001", "\n"})
  void anotherFileIsNotCutOff(String text) throws Exception {
    Files.writeString(file, text);
    assertThatThrownBy(() -> Journal.open(file, CLOCK)).isInstanceOf(CorruptDataException.class);
    assertThat(file).hasContent(text);
  }

  /** Complete lines, whatever object they hold. */
  @Test
  void anyObjectIsAnEntryWithAStateOrRefused() throws Exception {
    Random random = new Random(38);
    List<String> names = List.of("at", "event", "phase", "revision", "source", "outcome", "more");
    List<String> values =
        new ArrayList<>(List.of("null", "5", "{}", "\"7\"", "\"SEED\"", "\"DONE\""));
    for (Event event : Event.values()) {
      values.add("\"" + event + "\"");
    }
    byte[] whole = Files.readAllBytes(file);
    int refused = 0;
    for (int i = 0; i < 1_000; i++) {
      Map<String, String> object = new LinkedHashMap<>();
      object.put("at", "\"1970-01-01T00:00:00Z\"");
      object.put("event", values.get(random.nextInt(values.size())));
      for (int more = random.nextInt(4); more > 0; more--) {
        object.put(
            names.get(random.nextInt(names.size())), values.get(random.nextInt(values.size())));
      }
      Files.write(file, whole);
      append(line(object.toString().replaceAll("(\\w+)=", "\"$1\":")));
      try {
        List<JournalEntry> entries = Journal.read(file);
        assertThat(entries).hasSize(4);
        assertThat(MigrationState.of(entries).source()).isPresent();
      } catch (LodestoneException e) {
        assertThat(e).hasMessageContaining("line 4 of " + file);
        refused++;
      }
    }
    assertThat(refused).isBetween(200, 980);
  }
}
