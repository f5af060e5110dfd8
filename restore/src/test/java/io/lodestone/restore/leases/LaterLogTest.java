package io.lodestone.restore.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.FileObjectStore;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.BackupRepository;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreResult;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores revision 2, which writes a lock, from logs that go on after it. */
final class LaterLogTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final LeaseState LEASE = new LeaseState(new LeaseId(7), 5, 4);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4})
  void takesLeaseFromLaterEntry(long recordedAfterRevision) throws Exception {
    try (Repository repository = Repository.openOrCreate(new FileObjectStore(folder));
        RepositoryWriter writer =
            Writers.open(
                repository,
                1,
                WriterIdentity.here("agent"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT)) {
      commit(
          writer,
          new BaseStart(new StreamOrigin(1, 1, "3.5.30"), NOON, Reason.INITIAL),
          Compaction.NEVER,
          new Complete(1, NOON));
      for (long revision = 2; revision <= 4; revision++) {
        KeyValue lock =
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("lock"))
                .setModRevision(revision)
                .setLease(7)
                .build();
        commit(
            writer,
            RevisionRecord.put(new Revision(revision, 0), lock),
            new Complete(revision, NOON.plusSeconds(2 * revision)));
        if (revision == recordedAfterRevision) {
          commit(writer, LEASE, new Complete(revision, NOON.plusSeconds(2 * revision + 1)));
        }
      }
    }

    List<StreamItem> restored = read(Restore.from(RestoreSource.repository(folder.toString())));
    assertThat(restored).filteredOn(LeaseState.class::isInstance).containsExactly(LEASE);
  }

  @Test
  void comparesHoldersOnlyUpToThePlannedEnd() throws Exception {
    writeTakeovers();
    BackupRepository backup = RestoreSource.repository(folder.toString());

    assertThat(lastValue(read(Restore.from(backup)))).isEqualTo("holder 4");
    assertThat(lastValue(read(Restore.from(backup.endingAt(3))))).isEqualTo("holder 3");
    assertThat(read(Restore.from(backup.endingAt(2))))
        .isEqualTo(read(Restore.from(backup).exactly()));
  }

  @Test
  void endsAllLeasesIfLaterLogIsDamaged() throws Exception {
    writeTakeovers();
    Path last;
    try (Stream<Path> files = Files.walk(folder)) {
      last =
          files
              .filter(file -> file.getParent().endsWith("log") && Files.isRegularFile(file))
              .max(Comparator.naturalOrder())
              .orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(last);
    bytes[bytes.length - 1]++;
    Files.write(last, bytes);

    List<StreamItem> restored = read(Restore.from(RestoreSource.repository(folder.toString())));

    assertThat(lastValue(restored)).isEqualTo("holder 2");
    assertThat(restored).endsWith(new LeaseGone(new LeaseId(2)));
  }

  @Test
  void endsLeasesInSnapshotThatIsSentToOtherMachines(@TempDir Path sent) throws Exception {
    writeTakeovers();
    Restore source = Restore.from(RestoreSource.repository(folder.toString()));
    RecoveryPlan.Point point =
        new RecoveryPlan.Point(
            "",
            Optional.empty(),
            2,
            NOON,
            2,
            NOON,
            Optional.empty(),
            Optional.of(true),
            Optional.empty());
    Path file = sent.resolve("point.db");
    PointData.in(source, point).restore().into(RestoreTarget.snapshotFile(file)).run();

    RestoreResult result =
        PointData.received(file, point)
            .restore()
            .into(RestoreTarget.snapshotFile(sent.resolve("member.db")))
            .withBumpFrom(2, 1000)
            .run();

    assertThat(result.transfer().revision()).isEqualTo(3);
    assertThat(result.revision()).isEqualTo(1000);
    assertThat(
            Restore.from(RestoreSource.snapshotFile(sent.resolve("member.db"))).plan().revision())
        .isEqualTo(1000);
  }

  /** At revisions 2 to 4, the lease with that id takes the lock. */
  private void writeTakeovers() throws Exception {
    try (Repository repository = Repository.openOrCreate(new FileObjectStore(folder));
        RepositoryWriter writer =
            Writers.open(
                repository,
                1,
                WriterIdentity.here("agent"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT)) {
      commit(
          writer,
          new BaseStart(new StreamOrigin(1, 1, "3.5.30"), NOON, Reason.INITIAL),
          Compaction.NEVER,
          new Complete(1, NOON));
      for (long revision = 2; revision <= 4; revision++) {
        KeyValue lock =
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("lock"))
                .setValue(ByteString.copyFromUtf8("holder " + revision))
                .setCreateRevision(2)
                .setModRevision(revision)
                .setVersion(revision - 1)
                .setLease(revision)
                .build();
        commit(
            writer,
            RevisionRecord.put(new Revision(revision, 0), lock),
            new Complete(revision, NOON.plusSeconds(revision)),
            new LeaseState(new LeaseId(revision), 5, 0),
            new Complete(revision, NOON.plusSeconds(revision)));
      }
    }
  }

  private static List<StreamItem> read(Restore restore) throws Exception {
    List<StreamItem> restored = new ArrayList<>();
    try (RevisionStream stream = restore.at(2).openForNewCluster()) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        restored.add(item);
      }
    }
    return restored;
  }

  private static String lastValue(List<StreamItem> items) {
    RevisionRecord last = Iterables.getLast(Iterables.filter(items, RevisionRecord.class));
    return last.keyValue().getValue().toStringUtf8();
  }

  private static void commit(RepositoryWriter writer, StreamItem... items) throws Exception {
    for (StreamItem item : items) {
      writer.accept(item);
    }
    writer.commit();
  }
}
