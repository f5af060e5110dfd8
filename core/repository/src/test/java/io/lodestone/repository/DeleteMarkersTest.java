package io.lodestone.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.chain.SpanName;
import io.lodestone.repository.chain.UnspannedEntries;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.lineage.OriginFinder;
import io.lodestone.repository.lineage.UsedRevisions;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.StoredObject;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.retention.CompactionLevels;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.ExpiryPlanner;
import io.lodestone.repository.retention.LogCompactor;
import io.lodestone.repository.retention.PredecessorRetention;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupAudit;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.write.WriterSettings;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers of a versioned bucket find everything without listing the log's delete markers. */
@NullMarked
final class DeleteMarkersTest {
  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final LineageObjectNames NAMES = new LineageObjectNames(LINEAGE.toString());
  private static final Clock CLOCK = Clock.systemUTC();

  private final ObjectStore plain = new MemoryObjectStore();
  private final MarkerCountingBucket bucket = new MarkerCountingBucket(plain);

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "repository.json", "writer.json"})
  void readsStatusAndRestoresWithoutPassingMarkers(String lost) throws Exception {
    writeCompactedHistory();
    plain.delete(lost);
    plain.delete(NAMES.root() + lost);
    Repository expected = Repository.open(plain);

    for (Repository repository :
        List.of(Repository.open(bucket), Repository.open(bucket).forReport())) {
      assertThat(new LineageResolver(repository, CLOCK).current()).isEqualTo(LINEAGE);
      BackupVerdict verdict = new BackupAudit(repository, LINEAGE, CLOCK).run();
      assertThat(verdict.findings()).isEmpty();
      assertThat(RepositoryDescriber.restorable(repository, verdict))
          .isEqualTo(RepositoryDescriber.restorable(expected, LINEAGE));
      assertThat(RepositoryDescriber.describe(repository, LINEAGE))
          .isEqualTo(RepositoryDescriber.describe(expected, LINEAGE));
      assertThat(new PredecessorRetention(repository, LINEAGE).list()).isEmpty();
      assertThat(new LineageResolver(repository, CLOCK).toRestore(RecoveryTarget.NEWEST).plan())
          .isEqualTo(new RepositorySource(expected, LINEAGE).plan());
    }
    assertThat(UsedRevisions.ofAllLineages(bucket)).isEqualTo(UsedRevisions.ofAllLineages(plain));
    assertThat(Histories.read(bucket)).isEqualTo(Histories.read(plain));

    assertThat(bucket.takePassed()).isEmpty();
  }

  @Test
  void findsSameDamageAsFullListing() throws Exception {
    writeCompactedHistory();
    int noticed = 0;
    for (StoredObject lost : ImmutableList.copyOf(plain.list(NAMES.root(), ""))) {
      ObjectStore damaged = Histories.copyOf(plain);
      damaged.delete(lost.name());

      BackupVerdict expected = new BackupAudit(Repository.open(damaged), LINEAGE, CLOCK).run();
      BackupVerdict verdict =
          new BackupAudit(Repository.open(new MarkerCountingBucket(damaged)), LINEAGE, CLOCK).run();

      assertThat(verdict.restorable()).as(lost.name()).isEqualTo(expected.restorable());
      assertThat(verdict.damage()).as(lost.name()).isEqualTo(expected.damage());
      noticed += verdict.damage().size();
    }
    assertThat(noticed).isGreaterThan(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16, 17, 499, 500, 1_499, 1_500, 2_700})
  void passesLessThanOnePageOfMarkersAfterGap(int length) throws Exception {
    List<SpanName> spans =
        List.of(SpanName.expired(1, 1_500), new SpanName(1_501 + length, 6_000, 3));
    for (SpanName span : spans) {
      plain.create(NAMES.span(span), ByteString.EMPTY);
    }
    List<Long> expected = new ArrayList<>();
    for (long seq = 1; seq <= 6_010; seq++) {
      if (spans.get(0).overlaps(seq, seq) || spans.get(1).overlaps(seq, seq)) {
        bucket.delete(NAMES.entry(seq));
      } else if (seq != 1_505) {
        plain.create(NAMES.entry(seq), ByteString.EMPTY);
        expected.add(seq);
      }
    }
    EntryLog log = new EntryLog(bucket, ContentCipher.NONE, LINEAGE);
    List<Long> all = new ArrayList<>();
    List<Long> first = new ArrayList<>();

    UnspannedEntries.visit(log, 1, Long.MAX_VALUE, (seq, size) -> all.add(seq));
    UnspannedEntries.visitFirst(log, 1, Long.MAX_VALUE, 7, (seq, size) -> first.add(seq));

    assertThat(all).isEqualTo(expected);
    assertThat(first).isEqualTo(expected.subList(0, 7));
    assertThat(bucket.takePassed()).hasSizeLessThan(1_000);
  }

  private void writeCompactedHistory() throws Exception {
    LongHistory history = new LongHistory(1);
    for (int base = 0; base < 5; base++) {
      Histories.write(plain, history.nextStretch(), 1);
    }
    Repository repository = Repository.open(bucket);
    OriginFinder.record(repository, LINEAGE, "host [endpoint]");
    LogCompactor.compact(
        repository,
        LINEAGE,
        new CompactionLevels(List.of(Duration.ofHours(12)), 1 << 20),
        WriterSettings.DEFAULT);
    Expiry.run(
        repository,
        new ExpiryPlanner(repository.log(LINEAGE))
            .plan(RetentionPolicy.parse("any point for 4 d"), history.now()));
    assertThat(bucket.list(NAMES.entries(), "")).hasNext();
    assertThat(bucket.takePassed()).hasSizeGreaterThan(50);
  }
}
