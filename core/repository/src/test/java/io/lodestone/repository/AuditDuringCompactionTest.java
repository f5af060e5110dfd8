package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.describe.RepositoryDescription;
import io.lodestone.repository.objects.ForwardingStore;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.WriterSettings;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader of a bucket lists entries by the spans that it knows, which a compaction outdates. */
@NullMarked
final class AuditDuringCompactionTest {
  private static final Lineage LINEAGE = Histories.LINEAGE;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsAllPointsIfLogIsCompactedBeforeAnyListing(boolean cached) throws Exception {
    ObjectStore original = new MemoryObjectStore();
    LongHistory history = new LongHistory(1);
    Histories.write(original, history.nextStretch(), 1);
    Histories.write(original, history.nextStretch(), 1);
    List<RepositoryDescription.Range> expected =
        RepositoryDescriber.restorable(Repository.open(original), LINEAGE);

    int round = 0;
    AtomicInteger listingsLeft = new AtomicInteger();
    while (listingsLeft.get() <= 0) {
      listingsLeft.set(++round);
      Repository opened =
          Repository.open(compactingBucket(Histories.copyOf(original), listingsLeft));
      Repository repository = cached ? opened.forReport() : opened;

      BackupVerdict verdict = new BackupAudit(repository, LINEAGE, Clock.systemUTC()).run();

      assertThat(verdict.findings()).as("listing %d", round).isEmpty();
      assertThat(RepositoryDescriber.restorable(repository, verdict))
          .as("listing %d", round)
          .isEqualTo(expected);
    }
    assertThat(round - 1).as("rounds with a compaction").isGreaterThanOrEqualTo(2);
  }

  private static ObjectStore compactingBucket(ObjectStore plain, AtomicInteger listingsLeft) {
    return new ForwardingStore(new MarkerCountingBucket(plain)) {
      @Override
      public Iterator<StoredObject> list(String prefix, String startAfter) throws IOException {
        if (listingsLeft.decrementAndGet() == 0) {
          assertDoesNotThrow(() -> compact(plain));
        }
        return super.list(prefix, startAfter);
      }
    };
  }

  private static void compact(ObjectStore store) throws Exception {
    Repository repository = Repository.open(store);
    LogCompactor.compact(
        repository,
        LINEAGE,
        new CompactionLevels(List.of(Duration.ofHours(12)), 1 << 20),
        WriterSettings.DEFAULT);
    assertThat(repository.log(LINEAGE).allSpans()).isNotEmpty();
  }
}
