package io.lodestone.repository.journal;

import static io.lodestone.repository.journal.Histories.LINEAGE;
import static io.lodestone.repository.journal.Histories.mark;
import static io.lodestone.repository.journal.Histories.replayed;
import static io.lodestone.repository.journal.Histories.revisions;
import static io.lodestone.repository.journal.Histories.row;
import static io.lodestone.repository.journal.Histories.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.repository.format.ContentCipher;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.testkit.SmallDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(60)
final class JournaledStreamTest {
  private static final Duration NEVER = Duration.ofDays(1);
  private static final long PLENTY = 1L << 40;

  private final Queue<StreamItem> source = new ConcurrentLinkedQueue<>();
  private final Path directory;
  private JournalFolder folder;

  JournaledStreamTest(@TempDir Path directory) {
    this.directory = directory;
    folder = new JournalFolder(directory.resolve("journal"), ContentCipher.NONE, PLENTY);
  }

  private RevisionStream open(Duration stall, long memoryBytes) {
    RevisionStream queue =
        new RevisionStream() {
          @Override
          public Optional<StreamItem> poll(Duration maxWait) {
            return Optional.ofNullable(source.poll());
          }

          @Override
          public void close() {}
        };
    return JournaledStream.start(
        queue,
        start(),
        () -> LINEAGE,
        folder,
        new JournaledStream.Limits(stall, () -> memoryBytes));
  }

  private static void expect(RevisionStream stream, List<StreamItem> items) throws Exception {
    for (StreamItem item : items) {
      assertThat(stream.poll(Duration.ZERO)).contains(item);
    }
  }

  private void pass(RevisionStream stream, List<StreamItem> items) throws Exception {
    source.addAll(items);
    expect(stream, items);
  }

  @Test
  void writesNothingWhileReaderKeepsUp() throws Exception {
    try (RevisionStream stream = open(NEVER, 10_000)) {
      for (long main = 2; main < 100; main++) {
        pass(stream, revisions(main, main, 1_000));
        stream.acknowledge();
      }
    }

    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void keepsAllUnacknowledgedItemsInAnyInterleaving(long seed) throws Exception {
    Random random = new Random(seed);
    List<StreamItem> all = revisions(2, 40, 150_000);
    int sent = 0;
    int acknowledged = 0;
    try (RevisionStream stream = open(Duration.ZERO, 700_000)) {
      for (int read = 0; read < 140; read++) {
        if (sent == read || random.nextInt(20) == 0) {
          int more = Math.min(all.size(), sent + 1 + random.nextInt(20));
          source.addAll(all.subList(sent, more));
          sent = more;
        }
        if (random.nextInt(20) == 0) {
          await().pollInterval(Duration.ofMillis(5)).until(source::isEmpty);
        }
        if (random.nextInt(8) == 0) {
          stream.acknowledge();
          acknowledged = read / 4;
        }
        expect(stream, all.subList(read, read + 1));
      }
      source.addAll(all.subList(sent, all.size()));
    }

    assertThat(replayed(folder, 1L + acknowledged))
        .isEqualTo(all.subList(4 * acknowledged, all.size()));
  }

  @Test
  void endsJournalBeforeBaseAndBeginsAgainAfterIt() throws Exception {
    List<StreamItem> base =
        List.of(
            new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.DIVERGED),
            row(9, 0, 5),
            mark(9));
    source.addAll(revisions(2, 2, 600_000));
    source.addAll(base);
    try (RevisionStream stream = open(Duration.ZERO, PLENTY)) {
      await().until(() -> source.size() == 2);
      expect(stream, revisions(2, 2, 600_000));
      expect(stream, base);
      assertThat(folder.list()).isNotEmpty();
      stream.acknowledge();
      assertThat(folder.list()).isEmpty();
      pass(stream, revisions(10, 10, 5));
    }

    assertThat(replayed(folder, 9)).isEqualTo(revisions(10, 10, 5));
  }

  @Test
  void failsAtSizeLimitAfterDeliveringJournal() throws Exception {
    folder = new JournalFolder(folder.path(), ContentCipher.NONE, 1 << 20);
    source.addAll(revisions(2, 20, 100_000));
    try (RevisionStream stream = open(Duration.ZERO, PLENTY)) {
      await().until(() -> stream.waitingBytes() > 1_400_000);

      expect(stream, revisions(2, 7, 100_000));
      assertThatThrownBy(() -> expect(stream, revisions(8, 20, 100_000)))
          .hasMessageContaining("the repository fell behind");
    }
  }

  @Test
  @Tag("slow")
  void deliversEverythingOnFullDiskAndJournalsAgainLater() throws Exception {
    try (SmallDisk disk = SmallDisk.make(directory, 8)) {
      folder = new JournalFolder(disk.root().resolve("journal"), ContentCipher.NONE, PLENTY);
      try (RevisionStream stream = open(Duration.ZERO, 0)) {
        pass(stream, revisions(2, 3, 10_000));
        await().untilAsserted(() -> assertThat(folder.list()).isNotEmpty());
        disk.fill();
        pass(stream, revisions(4, 5, 10_000));
        disk.makeRoom();
        stream.acknowledge();
        pass(stream, revisions(6, 7, 10_000));
      }

      assertThat(replayed(folder, 5)).isEqualTo(revisions(6, 7, 10_000));
    }
  }
}
