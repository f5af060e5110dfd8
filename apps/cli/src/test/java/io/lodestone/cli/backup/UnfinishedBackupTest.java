package io.lodestone.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.lodestone.api.Consent;
import io.lodestone.api.Shortfall;
import io.lodestone.backup.Backup;
import io.lodestone.cli.Cli;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup that leaves work undone is no success. */
final class UnfinishedBackupTest {
  @TempDir Path folder;

  @Test
  void importFallsShortBySnapshotThatIsTooOld() throws Exception {
    String older = folder.resolve("older.db").toString();
    String newer = folder.resolve("newer.db").toString();
    try (EtcdCluster etcd = start()) {
      etcd.etcdctl("snapshot", "save", older);
      etcd.etcdctl("put", "key", "later");
      etcd.etcdctl("snapshot", "save", newer);
    }
    Cli.run("backup", "import", newer, "--repository", repository()).succeeded();

    Cli.Outcome outcome = Cli.run("backup", "import", older, "--repository", repository());

    assertThat(outcome.exitCode()).isEqualTo(3);
    assertThat(outcome.err()).contains("older.db was not imported", "a new repository");
  }

  @Test
  void catchingUpFallsShortIfItIsStopped() throws Exception {
    try (EtcdCluster etcd = start()) {
      assertThat(catchingUp(etcd).run(Consent.NONE).shortfalls()).isEmpty();
      etcd.etcdctl("put", "key", "later");
      Backup backup = catchingUp(etcd);
      backup.stop();

      assertThat(backup.run(Consent.NONE).shortfalls())
          .singleElement()
          .extracting(Shortfall::description)
          .asString()
          .contains("stopped before its end");
    }
  }

  @Test
  void snapshotFallsShortIfTheClusterHasLostItsData() throws Exception {
    try (EtcdCluster etcd = start()) {
      String[] snapshot =
          Cli.words(
              "backup snapshot --endpoints", etcd.endpoints().get(0), "--repository", repository());
      Cli.run(snapshot).succeeded();
      etcd.member(0).kill();
      MoreFiles.deleteRecursively(etcd.member(0).dataDir());
      etcd.member(0).start();
      etcd.awaitReady();

      Cli.Outcome outcome = Cli.run(snapshot);

      assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(3);
      assertThat(outcome.err()).contains("error:", "restore lineage");
    }
  }

  private Backup catchingUp(EtcdCluster etcd) {
    return Backup.of(etcd.endpoints().get(0), repository()).untilCaughtUp();
  }

  private EtcdCluster start() throws Exception {
    EtcdCluster etcd = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("etcd")).start();
    etcd.etcdctl("put", "key", "first");
    return etcd;
  }

  private String repository() {
    return folder.resolve("repository").toString();
  }
}
