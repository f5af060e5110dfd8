package io.lodestone.migrate.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.sandbox.FreePorts;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistorySynthesisProgressTest {
  @TempDir Path folder;

  @Test
  void keepsFiguresOfSourceWhileGapIsClosed() throws Exception {
    MigrationDirectory directory = new MigrationDirectory(folder);
    try (MigrationDirectory.Lock lock = directory.lock();
        Journal journal = lock.journal();
        EtcdConnection neverCalled =
            EtcdConnection.open(ClientOptions.of("127.0.0.1:" + FreePorts.take()))) {
      MigrationStateTracker tracker =
          new MigrationStateTracker(journal, directory, MigrationListener.SILENT);
      tracker.store(new MigrationStatus(Instant.now(), Phase.STEADY, 5, 5, 20, 20, 2_000, false));
      HistorySynthesisProgress progress = new HistorySynthesisProgress(neverCalled, false, tracker);

      await()
          .until(
              () -> {
                progress.at(7, 9);
                return directory.status().orElseThrow().destinationRevision() == 7;
              });

      assertThat(directory.status().orElseThrow().writtenPerSecond()).isEqualTo(20);
      assertThat(directory.status().orElseThrow().leases()).isEqualTo(2_000);
    }
  }
}
