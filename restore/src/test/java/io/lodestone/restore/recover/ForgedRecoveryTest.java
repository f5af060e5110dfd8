package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.SnapshotImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery and automatic repair with a keyset, after the repository was written without it. */
@NullMarked
@Tag("slow")
final class ForgedRecoveryTest {
  private static final Keyset KEYSET = Keyset.generate();

  @TempDir Path folder;

  @Test
  void repairDoesNotRestorePlainBackup() throws Exception {
    try (RepairedCluster cluster =
        new RepairedCluster("3.5", folder, folder.resolve("backup"), 1)) {
      cluster.put(0, "theirs", 3);
      cluster.backUp();
      cluster.stop(0);
      cluster.repair(0);
      cluster.wipe(0);
      cluster.keys = KEYSET;

      assertRefused(() -> cluster.repair(0));
      assertThat(cluster.database(0)).doesNotExist();
    }
  }

  @Test
  void recoveryDoesNotRestorePlainBackup() throws Exception {
    ScriptedMachine host = stoppedAfterBackup(ContentCipher.NONE);

    try (Recovery recovery = recovery(host)) {
      assertRefused(recovery::run);
    }
  }

  @Test
  void recoveryDoesNotJoinPlainPlan() throws Exception {
    ScriptedMachine host = stoppedAfterBackup(KEYSET);
    try (Recovery first = recovery(host);
        Repository keyless = open(ContentCipher.NONE)) {
      assertThat(new RecoveryRecords(keyless).propose(1, first.plan().plan())).isTrue();
    }

    try (Recovery recovery = recovery(host)) {
      assertRefused(recovery::plan);
    }
  }

  private ScriptedMachine stoppedAfterBackup(ContentCipher keys) throws Exception {
    ScriptedMachine host = new ScriptedMachine(folder.resolve("root"), "host", "m1");
    host.install(List.of(host));
    String snapshot = folder.resolve("snapshot.db").toString();
    host.systemctl("start");
    try (Repository repository = open(keys)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreException(IOException.class)
          .until(() -> host.etcdctl("put", "key", "1").contains("OK"));
      host.etcdctl("snapshot", "save", snapshot);
      SnapshotImport.of(List.of(snapshot)).into(repository);
    } finally {
      host.systemctl("stop");
    }
    return host;
  }

  private Repository open(ContentCipher keys) throws IOException {
    return Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()), keys);
  }

  private Recovery recovery(ScriptedMachine host) {
    return Recovery.from(
            RecoverySource.repository(
                folder.resolve("backup").toString(), KEYSET, Optional.empty()))
        .on(host.machine);
  }

  private static void assertRefused(ThrowingCallable job) {
    assertThatThrownBy(job)
        .isInstanceOf(LodestoneException.class)
        .hasMessageContaining("the keyset does not vouch");
  }
}
