package io.lodestone.migrate.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.concurrent.Scheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ActivityFileTest {
  @TempDir Path folder;

  @Test
  void ignoresRecentActivityOfKilledProcess() throws Exception {
    publish(Instant.now().minusSeconds(7));
    assertThat(new MigrationDirectory(folder).awaitActivityAfter(Instant.now())).isEmpty();
  }

  @Test
  void reportsActivityOfLivingProcess() throws Exception {
    Instant asked = Instant.now();
    publish(asked.plusSeconds(1));
    assertThat(new MigrationDirectory(folder).awaitActivityAfter(asked)).isPresent();
  }

  private void publish(Instant at) throws IOException {
    new ActivityFile(folder, Scheduler.system())
        .write(
            new MigrationActivity(at, "a request", Optional.empty(), Optional.empty(), List.of()));
  }
}
