package io.lodestone.restore.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.verify.RepositoryVerifier;
import io.lodestone.restore.archive.ImportReport.Outcome;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports snapshots of a real etcd, and written ones of clusters that are hard to tell apart. */
final class SnapshotImportTest {
  private static final Instant MONDAY = Instant.parse("2026-03-02T06:00:00Z");

  @TempDir Path folder;
  private Path snapshots;
  private Repository repository;

  @BeforeEach
  void open() throws IOException {
    snapshots = Files.createDirectory(folder.resolve("snapshots"));
    repository =
        Repository.openOrCreate(ObjectStores.open(folder.resolve("repository").toString()));
  }

  @AfterEach
  void close() {
    repository.close();
  }

  @Test
  void theSnapshotsOfOneEtcdBecomeOneLineageAcrossCompactions() throws Exception {
    try (EtcdCluster etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd"))
            .flags("--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=200")
            .start()) {
      etcd.etcdctl("put", "kept", "1");
      etcd.etcdctl("put", "gone", "1");
      save(etcd, "z-1772431200.zip");
      etcd.etcdctl("del", "gone");
      etcd.etcdctl("put", "new", "1");
      etcd.etcdctl("compact", "--physical", "5");
      save(etcd, "a-1772517600.zip");
      Files.writeString(snapshots.resolve("notes.txt"), "no snapshot");

      ImportReport first = importAll();
      assertThat(first.snapshots())
          .extracting(
              ImportReport.Snapshot::revision,
              one -> one.time().at(),
              ImportReport.Snapshot::outcome)
          .containsExactly(
              tuple(3L, MONDAY, Outcome.IMPORTED),
              tuple(5L, MONDAY.plus(Duration.ofDays(1)), Outcome.IMPORTED));
      assertThat(first.skipped())
          .containsExactly(
              new ImportReport.Skipped(
                  snapshots.resolve("notes.txt").toString(), Optional.empty()));

      etcd.etcdctl("put", "new", "2");
      save(etcd, "m-1772604000.zip");
    }
    assertThat(outcomes(importAll()))
        .containsExactly(Outcome.PRESENT, Outcome.PRESENT, Outcome.IMPORTED);
    assertThat(repository.lineages()).hasSize(1);
    RepositorySource monday =
        new LineageResolver(repository, Clock.systemUTC()).toRead(RecoveryTarget.of(MONDAY));
    assertThat(
            new BackupContents(repository, monday.lineage(), folder)
                .get(ByteString.copyFromUtf8("gone"), monday.revision()))
        .isPresent();
    assertThat(RepositoryVerifier.verify(repository, (objects, bytes) -> {}).problems()).isEmpty();
  }

  @Test
  void clustersWithOtherMembersOrOtherRowsAreNeverMixed() throws Exception {
    write("prod-1", 7, "a");
    write("prod-2", 7, "a", "b", "c");
    write("clone", 8, "a", "b", "c", "d");
    write("same-member-id", 7, "x", "y");
    write("restored-to-prod-1", 7, "a", "e", "f", "g", "h");

    ImportReport first = importAll();
    Map<Lineage, List<Long>> revisions =
        first.snapshots().stream()
            .collect(
                Collectors.groupingBy(
                    ImportReport.Snapshot::lineage,
                    Collectors.mapping(ImportReport.Snapshot::revision, Collectors.toList())));
    assertThat(revisions.values())
        .containsExactlyInAnyOrder(List.of(2L, 4L), List.of(3L), List.of(5L), List.of(6L));
    assertThat(outcomes(importAll())).hasSize(5).containsOnly(Outcome.PRESENT);
  }

  @Test
  void aSnapshotBeforeTheEndOfItsLineageIsReportedAndLeftOut() throws Exception {
    write("late", 7, "a", "b");
    importAll();
    write("early", 7, "a");
    assertThat(outcomes(importAll())).containsExactly(Outcome.TOO_OLD, Outcome.PRESENT);
  }

  @Test
  void snapshotsOfAnIdleClusterAreKeptApartByTheirNames() throws Exception {
    write("etcd-1772431200", 7, "a");
    write("etcd-1772517600", 7, "a");
    assertThat(outcomes(importAll())).containsExactly(Outcome.IMPORTED, Outcome.IMPORTED);
    assertThat(outcomes(importAll())).containsExactly(Outcome.PRESENT, Outcome.PRESENT);
  }

  @Test
  void aDamagedSnapshotIsReportedAndTheOthersAreImported() throws Exception {
    write("good", 7, "a");
    Path bad = write("bad", 7, "a", "b");
    byte[] bytes = Files.readAllBytes(bad);
    bytes[bytes.length - 40] ^= 1;
    Files.write(bad, bytes);

    ImportReport report = importAll();
    assertThat(outcomes(report)).containsExactly(Outcome.IMPORTED);
    assertThat(report.skipped().get(0).failure()).containsInstanceOf(CorruptDataException.class);
  }

  private ImportReport importAll() throws Exception {
    return SnapshotImport.of(List.of(snapshots.toString())).into(repository);
  }

  private static List<Outcome> outcomes(ImportReport report) {
    return report.snapshots().stream().map(ImportReport.Snapshot::outcome).toList();
  }

  private void save(EtcdCluster etcd, String name) throws Exception {
    Path bare = folder.resolve("bare.db");
    etcd.etcdctl("snapshot", "save", bare.toString());
    Files.write(
        snapshots.resolve(name), SnapshotArchiveTest.zip(Files.readAllBytes(bare), "snapshot"));
  }

  /** Writes the snapshot of a cluster of one member that has put these keys, one a revision. */
  private Path write(String name, long memberId, String... keys) throws IOException {
    Path file = snapshots.resolve(name);
    try (SnapshotFileSink sink = new SnapshotFileSink(file, StoreImportOptions.EXACT)) {
      sink.accept(new BaseStart(StreamOrigin.UNKNOWN, MONDAY, Reason.INITIAL));
      sink.accept(Compaction.NEVER);
      sink.accept(
          new MemberState(
              Member.newBuilder()
                  .setID(memberId)
                  .setName("m")
                  .addPeerURLs("http://127.0.0.1:2380")
                  .build()));
      long revision = 1;
      for (String key : keys) {
        KeyValue.Builder row =
            KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setVersion(1);
        revision++;
        sink.accept(
            RevisionRecord.put(
                new Revision(revision, 0),
                row.setCreateRevision(revision).setModRevision(revision).build()));
      }
      sink.accept(new Complete(revision, MONDAY));
      sink.commit();
    }
    return file;
  }
}
