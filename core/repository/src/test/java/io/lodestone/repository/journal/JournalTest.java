package io.lodestone.repository.journal;

import static io.lodestone.repository.journal.Histories.LINEAGE;
import static io.lodestone.repository.journal.Histories.end;
import static io.lodestone.repository.journal.Histories.mark;
import static io.lodestone.repository.journal.Histories.replayed;
import static io.lodestone.repository.journal.Histories.revisions;
import static io.lodestone.repository.journal.Histories.row;
import static io.lodestone.repository.journal.Histories.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class JournalTest {
  private final JournalFolder folder;

  JournalTest(@TempDir Path directory) {
    folder = new JournalFolder(directory, ContentCipher.NONE, Long.MAX_VALUE);
  }

  private static void append(Journal journal, List<StreamItem> items) throws IOException {
    PendingItems pending = new PendingItems();
    items.forEach(pending::add);
    journal.append(pending);
  }

  /** Returns the journal's size after each revision. */
  @CanIgnoreReturnValue
  private static NavigableMap<Long, Long> write(JournalFolder folder, long last, int bytes)
      throws IOException {
    NavigableMap<Long, Long> revisionsBySize = new TreeMap<>();
    try (Journal journal = Journal.create(folder, LINEAGE, start(), 0)) {
      revisionsBySize.put(journal.sizeBytes(), 1L);
      for (long main = 2; main <= last; main++) {
        append(journal, revisions(main, main, bytes));
        revisionsBySize.put(journal.sizeBytes(), main);
      }
    }
    return revisionsBySize;
  }

  @Test
  void readsStoredVersion1() throws IOException {
    Files.write(
        folder.file(0).path(), Resources.toByteArray(Resources.getResource("version-1.journal")));

    assertThat(replayed(folder, 1)).isEqualTo(revisions(2, 4, 20));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void keepsExactlyTheRevisionsBeforeDamage(boolean torn) throws IOException {
    NavigableMap<Long, Long> revisionsBySize = write(folder, 5, 20);
    byte[] whole = Files.readAllBytes(folder.file(0).path());
    Random random = new Random(1);
    for (int at = 0; at < whole.length; at += 1 + random.nextInt(20)) {
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      Files.write(folder.file(0).path(), torn ? Arrays.copyOf(whole, at) : damaged);

      Map.Entry<Long, Long> intact = revisionsBySize.floorEntry((long) at);
      if (intact == null) {
        assertThatThrownBy(() -> Journal.open(folder)).isInstanceOf(LodestoneException.class);
      } else {
        assertThat(replayed(folder, 1))
            .as("byte %d", at)
            .isEqualTo(revisions(2, intact.getValue(), 20));
      }
    }
  }

  @Test
  void continuesAfterIncompleteRevision() throws IOException {
    try (Journal journal = Journal.create(folder, LINEAGE, start(), 0)) {
      append(journal, List.of(row(2, 0, 9), mark(2), row(3, 0, 600_000), row(3, 1, 9)));
    }
    try (Journal journal = Journal.open(folder).orElseThrow()) {
      assertThat(journal.end().lastChange()).contains(row(2, 0, 9));
      append(journal, List.of(row(3, 0, 5), mark(3)));
    }

    assertThat(replayed(folder, 1)).containsExactly(row(2, 0, 9), mark(2), row(3, 0, 5), mark(3));
  }

  @Test
  void endsBeforeMissingFile() throws IOException {
    write(folder, 11, 1 << 20);
    assertThat(folder.list()).containsExactly(0, 1, 2);
    Files.delete(folder.file(1).path());

    assertThat(replayed(folder, 1)).isEqualTo(revisions(2, 5, 1 << 20));
    assertThat(folder.list()).containsExactly(0);
  }

  @Test
  void keepsLeasesOfReleasedFiles() throws IOException {
    write(folder, 7, 1 << 20);
    try (Journal journal = Journal.open(folder).orElseThrow()) {
      journal.releaseBefore(revisions(2, 6, 0).size());
    }

    assertThat(folder.list()).containsExactly(1);
    assertThat(replayed(folder, 6)).isEqualTo(revisions(7, 7, 1 << 20));
    try (Journal journal = Journal.open(folder).orElseThrow()) {
      assertThat(journal.end().leases()).hasSize(6);
    }
  }

  @Test
  void continuesLogOfAnotherAgentOnlyAfterSameChange() throws IOException {
    write(folder, 4, 20);
    ResumePosition.End atOtherTime = end(new Complete(3, Instant.EPOCH));
    try (Journal journal = Journal.open(folder).orElseThrow()) {
      assertThat(JournalReplay.after(journal, atOtherTime, Optional.empty())).isEmpty();
      assertThat(JournalReplay.after(journal, atOtherTime, Optional.of(row(3, 1, 21)))).isEmpty();
      assertThat(JournalReplay.after(journal, end(mark(0)), Optional.empty())).isEmpty();
      assertThat(JournalReplay.after(journal, end(mark(5)), Optional.of(row(4, 1, 20)))).isEmpty();
      assertThat(
              JournalReplay.after(journal, atOtherTime, Optional.of(row(3, 1, 20)))
                  .orElseThrow()
                  .poll(Duration.ZERO))
          .contains(revisions(4, 4, 20).get(0));
    }
  }

  @Test
  void encryptsWithKeysetOfRepository() throws IOException {
    String value =
        row(2, 0, 200)
            .keyValue()
            .getValue()
            .substring(50, 80)
            .toString(StandardCharsets.ISO_8859_1);
    write(folder, 2, 200);
    assertThat(folder.file(0).path()).content(StandardCharsets.ISO_8859_1).contains(value);

    JournalFolder encrypted = new JournalFolder(folder.path(), Keyset.generate(), Long.MAX_VALUE);
    write(encrypted, 2, 200);

    assertThat(folder.file(0).path()).content(StandardCharsets.ISO_8859_1).doesNotContain(value);
    assertThatThrownBy(() -> Journal.open(folder)).hasMessageContaining("is encrypted with key");
    assertThat(replayed(encrypted, 1)).isEqualTo(revisions(2, 2, 200));
  }

  @Test
  void keepsSecondAgentOut() throws IOException {
    try (Journal first = Journal.create(folder, LINEAGE, start(), 0)) {
      assertThat(Journal.open(folder)).isEmpty();
      assertThatThrownBy(() -> write(folder, 2, 5)).hasMessageContaining("another agent");
      folder.clear();
      append(first, revisions(2, 2, 20));
    }

    assertThat(replayed(folder, 1)).isEqualTo(revisions(2, 2, 20));
  }

  @ParameterizedTest
  @CsvSource({
    "/tmp,/var/lib/a:/b,/var/lib/a",
    "/var/tmp,/state,/state",
    "/data,/state,/data",
    "/tmp,'',/tmp"
  })
  void prefersStateDirectoryToTemporaryOne(Path spool, String state, Path expected) {
    assertThat(JournalFolder.locate(spool, "prod", Map.of("STATE_DIRECTORY", state)))
        .hasParentRaw(expected);
  }
}
