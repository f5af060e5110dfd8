package io.lodestone.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.ClusterSpec;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.keys.KeyNotFoundException;
import io.lodestone.restore.keys.KeySelection;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.S3Server;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java API, on a backup of a real etcd that has three changes after its base. */
final class RestoreTest {
  private static final Instant BASE_AT = Instant.parse("2026-03-02T06:00:00Z");
  private static final long BASE_REVISION = 3;
  private static final long NEWEST_REVISION = 6;
  private static final ClusterSpec ONE_MEMBER = InitialCluster.parse("m1=http://127.0.0.1:2380");

  @TempDir static Path shared;
  private static EtcdCluster etcd;

  @TempDir Path folder;

  @BeforeAll
  static void backUp() throws Exception {
    etcd = plan(shared.resolve("etcd")).start();
    etcd.etcdctl("put", "a/1", "one");
    etcd.etcdctl("put", "a/2", "two");
    etcd.etcdctl("snapshot", "save", snapshot().toString());
    writeBackup(ObjectStores.open(shared.resolve("backup").toString()));
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static EtcdCluster.Plan plan(Path folder) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder)
        .flags("--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=200");
  }

  private static Path snapshot() {
    return shared.resolve("snapshot.db");
  }

  private static BackupRepository backup() {
    return RestoreSource.repository(shared.resolve("backup").toString());
  }

  /** Writes the snapshot as a base, then the keys b/4 to b/6, one a minute. */
  private static void writeBackup(ObjectStore store) throws Exception {
    try (Repository repository = Repository.openOrCreate(store);
        RepositoryWriter writer =
            Writers.open(
                repository,
                7,
                new WriterIdentity("agent", "host", 1),
                TakeoverTimeout.WHEN_SILENT,
                WriterSettings.DEFAULT);
        RevisionStream base = new SnapshotFileSource(snapshot()).openAtBase(Reason.INITIAL)) {
      for (StreamItem item = base.next(); !(item instanceof End); item = base.next()) {
        writer.accept(
            item instanceof BaseStart
                ? new BaseStart(new StreamOrigin(7, 1, "3.5.30"), BASE_AT, Reason.INITIAL)
                : item instanceof Complete ? new Complete(BASE_REVISION, BASE_AT) : item);
      }
      assertThat(writer.commit()).isEqualTo(BASE_REVISION);
      for (long revision = BASE_REVISION + 1; revision <= NEWEST_REVISION; revision++) {
        KeyValue.Builder row =
            KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("b/" + revision)).setVersion(1);
        row.setCreateRevision(revision).setModRevision(revision);
        writer.accept(RevisionRecord.put(new Revision(revision, 0), row.build()));
        writer.accept(new Complete(revision, timeOf(revision)));
      }
      assertThat(writer.commit()).isEqualTo(NEWEST_REVISION);
    }
  }

  private static Instant timeOf(long revision) {
    return BASE_AT.plus(Duration.ofMinutes(revision - BASE_REVISION));
  }

  private RestoreTarget file() {
    return RestoreTarget.snapshotFile(folder.resolve("new/out.db"));
  }

  @Test
  void etcdStartsOnWhatWasRestoredFromABucketAtATime() throws Exception {
    EtcdCluster.Plan restored = plan(folder.resolve("restored"));
    ClusterSpec cluster =
        InitialCluster.parse(restored.token(), List.of("m1=" + restored.peerUrls().get("m1")));
    try (S3Server s3 = S3Server.start(Files.createDirectory(folder.resolve("s3")))) {
      String address =
          "s3://"
              + s3.bucket()
              + "/prod?region=us-east-1&path-style=true&endpoint="
              + s3.endpoint();
      ObjectStoreCredentials login = new ObjectStoreCredentials(s3.accessKey(), s3.secretKey());
      writeBackup(ObjectStores.open(address, login));

      RestoreResult result =
          Restore.from(RestoreSource.repository(address).withCredentials(login))
              .at(timeOf(5).plusSeconds(30))
              .into(RestoreTarget.dataDirectory(restored.dataDir("m1"), "m1", cluster))
              .resumable()
              .run();

      assertThat(result.transfer().revision()).isEqualTo(5);
      assertThat(result.revision()).isEqualTo(NEWEST_REVISION + 1_000_000);
      assertThat(result.leftOutRevisions()).isEqualTo(1);
    }
    assertThat(restored.dataDir("m1").getParent()).isDirectoryNotContaining("glob:**.download");
    try (EtcdCluster started = restored.start()) {
      assertThat(started.etcdctl("get", "--prefix", "--keys-only", ""))
          .isEqualToIgnoringWhitespace("a/1 a/2 b/4 b/5");
    }
  }

  @Test
  void aPlanNamesTheRevisionAndWritesNothing() throws Exception {
    RestorePreview ofBackup = Restore.from(backup()).at(timeOf(4)).into(file()).plan();
    RestorePreview ofFile =
        Restore.from(RestoreSource.snapshotFile(snapshot())).into(file()).plan();

    assertThat(ofBackup.revision()).isEqualTo(4);
    assertThat(ofBackup.backup().orElseThrow().intact()).isTrue();
    assertThat(ofFile).isEqualTo(new RestorePreview(BASE_REVISION, Optional.empty()));
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void anAutomaticBumpPassesTheRevisionsThatAreLeftOut() throws Exception {
    RestoreResult result =
        Restore.from(backup().withoutRecording())
            .at(4)
            .into(file())
            .withBump(RevisionBump.AUTO)
            .run();

    assertThat(result.revision()).isEqualTo(NEWEST_REVISION + 1_000_000);
    assertThat(
            Restore.from(RestoreSource.snapshotFile(folder.resolve("new/out.db")))
                .plan()
                .revision())
        .isEqualTo(result.revision());
  }

  @Test
  void theListenerLearnsThePointAndTheProgress() throws Exception {
    List<String> events = new ArrayList<>();
    RestoreListener listener =
        new RestoreListener() {
          @Override
          public void opened(Optional<BackupPoint> point) {
            events.add("revision " + point.orElseThrow().revision());
          }

          @Override
          public boolean wantsBytes() {
            return true;
          }

          @Override
          public void bytesRead(long bytes, long totalBytes) {
            events.add(0 < bytes && bytes <= totalBytes ? "bytes" : bytes + " of " + totalBytes);
          }

          @Override
          public void rowsRead(long rows) {
            events.add(rows + " rows");
          }
        };

    Restore.from(backup()).reportingTo(listener).into(file()).run();

    assertThat(events).containsExactly("revision 6", "bytes", "5 rows");
  }

  @Test
  void anInterruptBeforeOrAfterTheReadLeavesNothing() throws Exception {
    RestoreListener beforeTheRead =
        new RestoreListener() {
          @Override
          public void opened(Optional<BackupPoint> point) {
            Thread.currentThread().interrupt();
          }
        };
    RestoreListener beforeTheCommit =
        new RestoreListener() {
          @Override
          public void rowsRead(long rows) {
            Thread.currentThread().interrupt();
          }
        };
    RestoreTarget members = RestoreTarget.dataDirectories(folder.resolve("new/srv"), ONE_MEMBER);

    for (RestoreListener interrupting : List.of(beforeTheRead, beforeTheCommit)) {
      for (RestoreTarget target : List.of(file(), members)) {
        assertThatThrownBy(Restore.from(backup()).reportingTo(interrupting).into(target)::run)
            .isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(folder).isEmptyDirectory();
      }
    }
  }

  @Test
  void aPointThatTheBackupLacksIsNotFound() {
    for (Restore restore :
        List.of(
            Restore.from(backup()).at(NEWEST_REVISION + 1),
            Restore.from(backup()).at(BASE_AT.minus(Duration.ofDays(1))),
            Restore.from(backup().withLineage("none")))) {
      assertThatThrownBy(restore.into(file())::run).isInstanceOf(PointNotFoundException.class);
    }
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aTargetWithDataIsRefused() throws Exception {
    Path precious = Files.writeString(folder.resolve("precious"), "mine");

    for (RestoreTarget target :
        List.of(
            RestoreTarget.snapshotFile(precious),
            RestoreTarget.dataDirectory(folder, "m1", ONE_MEMBER))) {
      assertThat(target.isFree()).isFalse();
      assertThatThrownBy(Restore.from(backup()).into(target)::run)
          .isInstanceOf(TargetRefusedException.class);
    }
    assertThat(precious).hasContent("mine");
  }

  @Test
  void newFoldersAboveTheTargetAreOpenUnlessTheyAreToBePrivate() throws Exception {
    Restore restore = Restore.from(RestoreSource.snapshotFile(snapshot()));

    restore.into(RestoreTarget.snapshotFile(folder.resolve("open/out.db"))).run();
    restore
        .into(RestoreTarget.snapshotFile(folder.resolve("closed/out.db")))
        .withPrivateParents()
        .run();

    assertThat(Files.getPosixFilePermissions(folder.resolve("open")))
        .isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(Files.getPosixFilePermissions(folder.resolve("closed")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void aFileKnowsNoTimes() {
    Restore restore = Restore.from(RestoreSource.snapshotFile(snapshot()));

    assertThatThrownBy(restore.at(BASE_AT).into(file())::run)
        .isInstanceOf(InvalidConfigException.class);
  }

  @Test
  void bumpsRevisionOfDataDirectoriesButNotOfFile() throws Exception {
    Restore restore = Restore.from(RestoreSource.snapshotFile(snapshot()));
    RestoreTarget members = RestoreTarget.dataDirectories(folder.resolve("srv"), ONE_MEMBER);

    assertThat(restore.into(members).run().revision()).isEqualTo(BASE_REVISION + 1_000_000);
    assertThat(restore.into(file()).run().revision()).isEqualTo(BASE_REVISION);
  }

  @Test
  void keysAreWrittenByTheRunAndNotByThePlan() throws Exception {
    PartialRestore restore = keys(Restore.from(backup()).at(5), "b/");

    assertThat(restore.plan().keys().created()).isEqualTo(2);
    assertThat(etcd.etcdctl("get", "--prefix", "b/")).isBlank();
    assertThat(restore.run().revision()).isEqualTo(5);
    assertThat(etcd.etcdctl("get", "--prefix", "b/")).isEqualToIgnoringWhitespace("b/4 b/5");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aMistypedPrefixIsNotFound() {
    assertThatThrownBy(keys(Restore.from(backup()), "c/")::run)
        .isInstanceOf(KeyNotFoundException.class);
  }

  @Test
  void namesSimilarKeyOutsideTheSelection() {
    assertThatThrownBy(keys(Restore.from(backup()).at(5), "b/55")::plan)
        .isInstanceOfSatisfying(
            KeyNotFoundException.class,
            failure -> assertThat(failure.hint()).contains("the nearest key is b/5;"));
  }

  @Test
  void readsOnlyTheRowsOfSelectedKeys() throws Exception {
    List<Long> read = new ArrayList<>();
    RestoreListener listener =
        new RestoreListener() {
          @Override
          public void rowsRead(long rows) {
            read.add(rows);
          }
        };

    PartialRestoreResult plan =
        keys(Restore.from(backup()).at(5).reportingTo(listener), "b/4").plan();

    assertThat(read).containsExactly(1L);
    assertThat(plan.stateOf()).isEqualTo(timeOf(5));
  }

  private PartialRestore keys(Restore restore, String prefix) {
    return restore
        .keys(KeySelection.prefix(prefix))
        .into(ClientOptions.of(etcd.endpoints().get(0)))
        .spoolingTo(folder);
  }
}
