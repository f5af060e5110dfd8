package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.cli.Cli;
import io.lodestone.cli.WrittenBackup;
import io.lodestone.cli.ctl.CtlBackups;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.ctl.view.BackupOpener;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.access.ResolvedRepository;
import io.lodestone.restore.archive.ImportReport;
import io.lodestone.restore.archive.RepositoryOrSnapshot;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.SnapshotImport;
import io.lodestone.restore.archive.UnpackedSnapshot;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.sandbox.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on two gzipped snapshots of a real etcd, of which the second has lost a key. */
@Tag("slow")
final class SnapshotCommandsTest {
  @TempDir static Path shared;
  private static EtcdCluster etcd;
  private static String monday;
  private static String tuesday;

  @TempDir Path folder;

  private static EtcdCluster.Plan plan(Path folder) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder)
        .flags("--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=200");
  }

  @BeforeAll
  static void takeSnapshots() throws Exception {
    etcd = plan(shared.resolve("etcd")).start();
    etcd.etcdctl("put", "/config/a", "one");
    etcd.etcdctl("put", "/config/b", "two");
    monday = save("2026-03-02T06:00:00Z-000001");
    etcd.etcdctl("del", "/config/b");
    etcd.etcdctl(
        "member",
        "add",
        "learner",
        "--learner",
        "--peer-urls",
        "http://127.0.0.1:" + FreePorts.take());
    tuesday = save("2026-03-03T06:00:00Z-000002");
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  private static String save(String backup) throws Exception {
    Path bare = shared.resolve("bare.db");
    etcd.etcdctl("snapshot", "save", bare.toString());
    Path file =
        Files.createDirectories(shared.resolve("kops").resolve(backup)).resolve("etcd.backup.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      Files.copy(bare, out);
    }
    return file.toString();
  }

  /** Runs a command that must succeed and leave nothing unpacked. */
  private Cli.Outcome run(String line, String... more) throws IOException {
    Path scratch = Files.createDirectories(folder.resolve("scratch"));
    Cli.Outcome outcome =
        Cli.run(ObjectArrays.concat(Cli.words(line, more), "--unpack-dir=" + scratch)).succeeded();
    assertThat(scratch).isEmptyDirectory();
    return outcome;
  }

  @Test
  void readersTakeASnapshotAsTheirRepository() throws Exception {
    assertThat(run("backup get /config/b --repository", monday).out()).contains("two");
    assertThat(run("backup history /config/b -o json --repository", tuesday).jsonLines())
        .hasSize(2);
    assertThat(run("backup export --repository", tuesday).jsonLines()).hasSize(1);
    assertThat(run("backup list --repository", monday).out())
        .contains(monday, "2026-03-02T06:00:00Z");
    assertThat(
            run("backup describe -o json --repository", monday)
                .json()
                .path("lastRevision")
                .asLong())
        .isEqualTo(3);
    assertThat(run("restore plan -o json --repository", monday).json().path("revision").asLong())
        .isEqualTo(3);
    assertThat(
            run(
                    "restore keys /config/b --dry-run -o json --repository",
                    monday,
                    "--endpoints",
                    etcd.endpoints().get(0))
                .json()
                .path("created")
                .asLong())
        .isEqualTo(1);
    try (BackupOpener.History history =
        new CtlBackups()
            .open(
                new BackupOpener.Location(
                    ResolvedRepository.at(monday), Optional.empty(), Optional.empty()))) {
      assertThat(history.point("now").revision()).isEqualTo(3);
    }
  }

  @Test
  void twoSnapshotsAreCompared() throws Exception {
    assertThat(run("backup diff --repository", monday, "--to-snapshot", tuesday).out().lines())
        .containsExactly("- /config/b  (3)");
    assertThat(Cli.run("backup", "diff", "--repository", monday).exitCode()).isEqualTo(2);
  }

  @Test
  void differentWritesOfOneRevisionInTwoClustersAreADifference() throws Exception {
    try (WrittenBackup other = new WrittenBackup(folder.resolve("other"), Duration.ofMinutes(1))) {
      other.put("/other", ByteString.copyFromUtf8("one"));
      other.commit();
    }
    assertThat(
            run(
                    "backup diff --repository",
                    folder.resolve("other").toString(),
                    "--to-snapshot",
                    tuesday)
                .out()
                .lines())
        .containsExactly("+ /config/a  (2)", "- /other  (2)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mark --keep 3", "compact", "synthesize", "accept"})
  void commandsThatChangeARepositoryRefuseASnapshot(String command) {
    Cli.Outcome outcome = Cli.run(Cli.words("backup " + command + " --repository", monday));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCodes.FAILED);
    assertThat(outcome.err()).contains("backup import");
  }

  @Test
  void nothingKnowsTheRevisionsAfterASnapshot() throws Exception {
    String out = folder.resolve("out.db").toString();
    assertThat(
            run("restore --repository", monday, "--data-dir", folder.resolve("new").toString())
                .err())
        .contains("the bump counts from the restored revision");

    String repository = folder.resolve("repository").toString();
    JsonNode imported =
        run("backup import -o json", shared.resolve("kops").toString(), "--repository", repository)
            .json();
    assertThat(imported.path("imported").asInt()).isEqualTo(2);
    assertThat(
            run("restore --bump-revision auto --repository", repository, "--output-file", out)
                .err())
        .contains("only imported snapshots");
  }

  @Test
  void aRestoreFromStandardInputTakesTheVotersAndEtcdStartsOnIt() throws Exception {
    Path members = folder.resolve("members");
    InputStream original = System.in;
    String said;
    try (InputStream piped = Files.newInputStream(Path.of(tuesday))) {
      System.setIn(piped);
      said = run("restore --from-snapshot-file - --data-dir", members.toString()).err();
    } finally {
      System.setIn(original);
    }
    String peer =
        etcd.etcdctl("member", "list")
            .lines()
            .filter(line -> line.contains(" m1,"))
            .findFirst()
            .orElseThrow()
            .split(", ", -1)[3];
    assertThat(said)
        .contains(
            "--initial-cluster m1=" + peer + "\n",
            "etcd --name m1 --data-dir " + members.resolve("m1"))
        .doesNotContain("learner");

    EtcdCluster.Plan again = plan(folder.resolve("again"));
    Files.createDirectories(again.dataDir("m1").getParent());
    Files.move(members.resolve("m1"), again.dataDir("m1"));
    try (EtcdCluster restored = again.start()) {
      assertThat(restored.etcdctl("member", "list").lines())
          .singleElement()
          .asString()
          .contains(peer);
      assertThat(restored.etcdctl("get", "/config/a")).contains("one");
    }
  }

  @Test
  void aSourceWithoutMembersAsksForThem() throws Exception {
    try (WrittenBackup backup =
        new WrittenBackup(folder.resolve("backup"), Duration.ofMinutes(1))) {
      backup.commit();
    }
    Cli.Outcome outcome =
        Cli.run(
            Cli.words(
                "restore --repository",
                folder.resolve("backup").toString(),
                "--data-dir",
                folder.resolve("members").toString()));
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.err()).contains("records no members", "--initial-cluster");
  }

  @Test
  void snapshotsInABucketAreReadAndImported() throws Exception {
    try (S3Server s3 = S3Server.start(folder.resolve("s3"))) {
      ObjectStoreCredentials keys = new ObjectStoreCredentials(s3.accessKey(), s3.secretKey());
      String bucket = "s3://" + s3.bucket();
      String options = "?region=us-east-1&endpoint=" + s3.endpoint();
      String name = "talos/prod-2026-03-02T07:00:00+01:00.snap";
      try (ObjectStore store = ObjectStores.open(bucket + options, keys)) {
        store.overwrite(name, ByteString.copyFrom(Files.readAllBytes(Path.of(monday))));
      }
      String minio =
          s3.endpoint().replace("http", "minio")
              + "/"
              + s3.bucket()
              + "/"
              + name
              + "?tls=false&region=us-east-1";
      RestoreSource source =
          RestoreSource.snapshot(SnapshotArchive.at(minio).withCredentials(keys));
      assertThat(Restore.from(source).plan().revision()).isEqualTo(3);
      try (Repository repository =
          RepositoryOrSnapshot.at(bucket + "/prod" + options)
              .withCredentials(keys)
              .toWrite(EncryptionRule.BUCKETS)
              .openOrCreate(Consent.to(Harm.Kind.LOST_ENCRYPTION))) {
        ImportReport report =
            SnapshotImport.of(List.of(bucket + "/talos" + options, minio))
                .withCredentials(keys)
                .into(repository);
        assertThat(report.snapshots())
            .extracting(ImportReport.Snapshot::outcome)
            .containsExactly(ImportReport.Outcome.IMPORTED, ImportReport.Outcome.PRESENT);
        assertThat(report.snapshots().get(0).time().at()).isEqualTo("2026-03-02T06:00:00Z");
      }
    }
  }

  @Test
  void talosGetsASnapshotThatEtcdsToolsTake() throws Exception {
    Path out = folder.resolve("new/out");
    Cli.Outcome outcome =
        run(
            "restore --for talos --to-revision 3 --from-snapshot-file",
            tuesday,
            "--output-dir",
            out.toString());
    assertThat(names(out)).containsExactly("db.snapshot");
    assertThat(outcome.err()).contains("bootstrap --recover-from " + out.resolve("db.snapshot"));
    assertEtcdRestores(out.resolve("db.snapshot"));
  }

  @Test
  void openShiftGetsBothFilesAndNeverASecondSnapshot() throws Exception {
    Path out = folder.resolve("out");
    String[] command =
        Cli.words(
            "restore --for openshift --from-snapshot-file",
            monday,
            "--output-dir",
            out.toString(),
            "--static-resources",
            folder.resolve("resources").toString());
    writeTarGz(folder.resolve("resources"), "etc/hosts");
    assertThat(Cli.run(command).err()).contains("nothing below static-pod-resources/");
    assertThat(out).doesNotExist();

    writeTarGz(folder.resolve("resources"), "static-pod-resources/etcd-pod-3/etcd-pod.yaml");
    assertThat(Cli.run(command).succeeded().err())
        .contains("/usr/local/bin/cluster-restore.sh " + out);
    assertThat(String.join(" ", names(out)))
        .matches("snapshot_(\\d{4}-\\d\\d-\\d\\d_\\d{6})\\.db static_kuberesources_\\1\\.tar\\.gz");
    assertThat(out.resolve(names(out).get(1))).hasSameBinaryContentAs(folder.resolve("resources"));
    assertThat(Cli.run(command).exitCode()).isEqualTo(ExitCodes.FAILED);
  }

  @Test
  void kopsGetsABackupWithItsMetaFile() throws Exception {
    Path out = folder.resolve("out");
    Cli.Outcome refused =
        Cli.run(
            Cli.words(
                "restore --for kops --from-snapshot-file",
                tuesday,
                "--output-dir",
                out.toString()));
    assertThat(refused.err()).contains("--etcd-version");
    assertThat(out).doesNotExist();

    Cli.Outcome outcome =
        run(
            "restore --for kops --etcd-version 3.5.30 --from-snapshot-file",
            tuesday,
            "--output-dir",
            out.toString());
    assertThat(names(out))
        .singleElement()
        .asString()
        .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ-\\d{6}");
    Path backup = out.resolve(names(out).get(0));
    assertThat(outcome.err()).contains("restore-backup " + backup.getFileName());
    assertThat(backup.resolve("_etcd_backup.meta"))
        .content()
        .isEqualToIgnoringWhitespace(
            """
        {"etcdVersion": "3.5.30", "timestamp": "1772517600",
         "clusterSpec": {"memberCount": 1, "etcdVersion": "3.5.30"}}
        """);
    try (UnpackedSnapshot snapshot =
        SnapshotArchive.at(backup.resolve("etcd.backup.gz")).unpack()) {
      assertEtcdRestores(snapshot.file());
    }
  }

  private void assertEtcdRestores(Path snapshot) throws Exception {
    Path restored = folder.resolve("by-etcd");
    ProgramRunner.run(
        List.of(
            etcd.release().snapshotTool().toString(),
            "snapshot",
            "restore",
            snapshot.toString(),
            "--data-dir",
            restored.toString()));
    assertThat(restored.resolve("member/snap/db")).exists();
  }

  private static void writeTarGz(Path file, String entry) throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
      tar.putArchiveEntry(new TarArchiveEntry(entry));
      tar.closeArchiveEntry();
    }
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void aTruncatedSnapshotInAnArchiveIsReportedByTheArchivesName() throws Exception {
    Path archive = folder.resolve("cut.db.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
      out.write(Files.readAllBytes(shared.resolve("bare.db")), 0, 3 * 4096);
    }
    for (String line :
        List.of(
            "restore --output-file " + folder.resolve("out.db") + " --from-snapshot-file",
            "backup list --repository")) {
      Cli.Outcome outcome = Cli.run(Cli.words(line, archive.toString()));
      assertThat(outcome.exitCode()).isEqualTo(3);
      assertThat(outcome.err())
          .startsWith("error: " + archive + " is truncated")
          .doesNotContain("snapshot.db");
    }
  }
}
