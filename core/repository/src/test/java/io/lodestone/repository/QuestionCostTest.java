package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.KeyRange;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.CountingStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.End;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A question about a few keys reads a small share of an encrypted backup of 27 MiB. */
@NullMarked
final class QuestionCostTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final CompactionLevels LEVELS =
      new CompactionLevels(List.of(Duration.ofMinutes(5)), 1L << 30);
  private static final WriterSettings SETTINGS = SearchedHistory.settings(8 << 20, 1 << 20);

  @TempDir Path folder;

  private interface Question {
    void ask(BackupContents contents, List<Object> answer) throws Exception;
  }

  @Test
  void readsLittleBeforeAndAfterMerging() throws Exception {
    SearchedHistory history = new SearchedHistory(1, 30_000, 10_000);
    ObjectStore store = history.store(KEYSET, SETTINGS);
    checkCosts(store, history.lastRevision());

    LogCompactor.compact(Repository.open(store, KEYSET), Histories.LINEAGE, LEVELS, SETTINGS);
    checkCosts(store, history.lastRevision());
  }

  private void checkCosts(ObjectStore store, long last) throws Exception {
    KeyRange ten = KeyRange.prefix(SearchedHistory.folder(1234));
    checkCost(store, 5 << 20, (contents, answer) -> contents.sorted(ten, last, answer::add));
    checkCost(store, 5 << 20, (contents, answer) -> contents.rows(ten, last, answer::add));
    checkCost(
        store,
        3 << 20,
        (contents, answer) -> contents.history(SearchedHistory.key(12341), answer::add));
    checkCost(
        store,
        4 << 20,
        (contents, answer) -> contents.diff(KeyRange.all(), last - 10, last, answer::add));

    CountingStore counted = new CountingStore(store);
    try (RevisionStream stream =
        new RepositorySource(Repository.open(counted, KEYSET), Histories.LINEAGE)
            .openKeys(List.of(ten))) {
      int items = 0;
      while (!(stream.next() instanceof End)) {
        items++;
      }
      assertThat(items).isGreaterThan(5);
    }
    checkReads(counted, 5 << 20);
  }

  private void checkCost(ObjectStore store, long mostBytes, Question question) throws Exception {
    CountingStore counted = new CountingStore(store);
    List<Object> answer = new ArrayList<>();
    question.ask(
        new BackupContents(Repository.open(counted, KEYSET), Histories.LINEAGE, folder), answer);

    assertThat(answer).isNotEmpty();
    checkReads(counted, mostBytes);
  }

  private static void checkReads(CountingStore counted, long mostBytes) {
    assertThat(counted.takeReads()).hasSizeLessThan(150);
    assertThat(counted.takeBytes()).isLessThan(mostBytes);
  }
}
