package io.lodestone.repository.notes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.Histories;
import io.lodestone.repository.LongHistory;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.maintenance.AcceptFindings;
import io.lodestone.repository.objects.MemoryObjectStore;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verdict.BackupVerdict;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.repository.verify.SnapshotComparator;
import io.lodestone.repository.verify.VerifyReport;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose objects are all intact, compared with the snapshots that follow them. */
final class SnapshotComparisonTest {
  private static final Lineage LINEAGE = Histories.LINEAGE;
  private static final Clock CLOCK = Clock.systemUTC();

  @TempDir Path folder;
  private final ObjectStore store = new MemoryObjectStore();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  /** Revisions 2 to 7 of the cluster. */
  private final List<RevisionRecord> truth =
      List.of(
          put(2, "a", "1"),
          put(3, "b", "1"),
          put(4, "a", "2"),
          delete(5, "b"),
          put(6, "c", "1"),
          put(7, "a", "3"));

  @Test
  void trueLogsAgreeHoweverFarTheirSnapshotsAreCompacted() throws Exception {
    LongHistory history = new LongHistory(58);
    int compared = 0;
    for (int i = 0; i < 25; i++) {
      Histories.write(store, history.nextStretch(), 50);
      Optional<SnapshotComparison> result = compare();
      assertThat(result.flatMap(SnapshotComparison::difference)).isEmpty();
      compared += result.isPresent() ? 1 : 0;
    }
    assertThat(compared).isGreaterThan(10);
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 3, 5, 6})
  void aSnapshotThatIsAheadProvesTheEndOfTheLog(long compacted) throws Exception {
    write(truth.subList(0, 5), compacted);

    assertThat(compare()).isPresent();
    assertThat(compare()).as("once only").isEmpty();
    assertThat(verdict().problem()).isEmpty();
    assertThat(verdict().summary()).contains("equal to a snapshot of the cluster at revision 6");
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 3, 5, 6})
  void anotherValueIsAProblemUntilItIsAccepted(long compacted) throws Exception {
    write(logWith(put(4, "a", "wrong")), compacted);
    Repository repository = Repository.open(store);
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isTrue();

    assertThat(compare().flatMap(SnapshotComparison::difference))
        .contains("a change at revision 4 differs between the two");
    assertThat(verdict().problem().orElseThrow().kind())
        .isEqualTo(BackupVerdict.Kind.SNAPSHOT_DIFFERS);
    assertThat(verdict().matchedSnapshot()).isEmpty();

    Histories.write(store, snapshot(compacted), 1);
    assertThat(compare().orElseThrow().difference()).isEmpty();
    assertThat(RepositoryVerifier.verify(repository, VerifyReport.Progress.NONE).isIntact())
        .isTrue();
    assertThat(verdict().problem()).as("the earlier points are still wrong").isPresent();

    AcceptFindings.accept(repository, LINEAGE);
    assertThat(verdict().problem()).isEmpty();
  }

  @Test
  void aDeletionOfTheWrongKeyIsFoundThoughTheSnapshotHasNoTraceOfIt() throws Exception {
    write(logWith(delete(5, "other")), 6);

    assertThat(compare().flatMap(SnapshotComparison::difference))
        .contains("at revision 6, only the log has a key with its value from revision 3");
  }

  @Test
  void aChangeThatOnlyTheLogHasIsFound() throws Exception {
    List<RevisionRecord> log = new ArrayList<>(truth.subList(0, 5));
    log.add(RevisionRecord.delete(new Revision(6, 1), ByteString.copyFromUtf8("a")));
    write(log, 3);

    assertThat(compare().flatMap(SnapshotComparison::difference))
        .contains("only the log has a change at revision 6");
  }

  @Test
  void aSnapshotThatIsCompactedPastTheLogProvesNothing() throws Exception {
    write(truth.subList(0, 5), 7);

    assertThat(compare()).isEmpty();
    assertThat(verdict().matchedSnapshot()).isEmpty();
  }

  @Test
  void aSynthesizedBaseIsNoWitnessButIsCheckedByTheNextSnapshot() throws Exception {
    Histories.write(store, log(logWith(put(4, "a", "wrong"))), 1);
    try (RepositoryWriter writer = Histories.writer(store)) {
      assertThat(writer.synthesizeBase(folder)).isTrue();
    }
    assertThat(compare()).isEmpty();

    Histories.write(store, snapshot(5), 1);
    assertThat(compare().flatMap(SnapshotComparison::difference)).isPresent();
  }

  @Test
  void theStoredFormOfTheResultsIsRead() throws Exception {
    write(truth.subList(0, 5), 3);
    String times = "'stateAt': '2026-01-01T00:01:00Z', 'at': '2026-01-01T00:02:00Z'";
    String stored =
        "{'lastBaseSeq': 20, 'agreed': {'baseSeq': 10, 'firstRevision': 1, 'revision': 4, "
            + times
            + "}, 'differences': [{'baseSeq': 20, 'firstRevision': 3, 'revision': 6, 'difference': 'some', "
            + times
            + "}]}";
    store.overwrite(
        "lineages/" + LINEAGE + "/checks/snapshot.json",
        ByteString.copyFromUtf8(stored.replace('\'', '"')));

    assertThat(verdict().matchedSnapshot().orElseThrow().revision()).isEqualTo(4);
    assertThat(verdict().problem().orElseThrow().text()).contains("revisions 3 to 6");
  }

  private List<RevisionRecord> logWith(RevisionRecord wrong) {
    return truth.subList(0, 5).stream()
        .map(row -> row.main() == wrong.main() ? wrong : row)
        .toList();
  }

  private void write(List<RevisionRecord> logged, long compacted) throws Exception {
    Histories.write(store, log(logged), 1);
    Histories.write(store, snapshot(compacted), 1);
  }

  /** An empty base, and the rows as its log. */
  private List<StreamItem> log(List<RevisionRecord> rows) {
    List<StreamItem> items =
        new ArrayList<>(List.of(start(), Compaction.NEVER, new Complete(1, now)));
    for (int i = 0; i < rows.size(); i++) {
      items.add(rows.get(i));
      if (i + 1 == rows.size() || rows.get(i + 1).main() > rows.get(i).main()) {
        items.add(new Complete(rows.get(i).main(), now));
      }
    }
    return items;
  }

  private List<StreamItem> snapshot(long compacted) {
    List<StreamItem> items =
        new ArrayList<>(List.of(start(), new Compaction(compacted, compacted)));
    for (RevisionRecord row : truth) {
      boolean superseded =
          truth.stream()
              .anyMatch(
                  later ->
                      later.key().equals(row.key())
                          && later.main() > row.main()
                          && later.main() <= compacted);
      if (!superseded && !(row.tombstone() && row.main() < compacted)) {
        items.add(row);
      }
    }
    items.add(new Complete(7, now));
    return items;
  }

  private BaseStart start() {
    now = now.plusSeconds(60);
    return new BaseStart(new StreamOrigin(Histories.CLUSTER, 1, "3.5.30"), now, Reason.REQUESTED);
  }

  private static RevisionRecord put(long revision, String key, String value) {
    return RevisionRecord.put(
        new Revision(revision, 0),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1)
            .build());
  }

  private static RevisionRecord delete(long revision, String key) {
    return RevisionRecord.delete(new Revision(revision, 0), ByteString.copyFromUtf8(key));
  }

  private Optional<SnapshotComparison> compare() throws IOException {
    return new SnapshotComparator(Repository.open(store).log(LINEAGE), folder, CLOCK)
        .compareNewest();
  }

  private BackupVerdict verdict() throws IOException {
    return BackupVerdict.read(Repository.open(store), LINEAGE);
  }
}
