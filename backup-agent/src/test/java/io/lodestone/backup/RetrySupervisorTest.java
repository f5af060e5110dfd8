package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.backup.RetrySupervisor.Restarts;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetrySupervisorTest {
  private final RetrySupervisor supervisor = new RetrySupervisor(Duration.ofSeconds(1));
  private final List<Exception> restartedAfter = new ArrayList<>();

  private static void fail(String kind) throws IOException {
    switch (kind) {
      case "unreachable" -> throw new UnreachableStoreException("no answer", "wait", null);
      case "damaged" -> throw new BackupDamagedException(new Lineage(1, 1), "a part is missing");
      default -> throw new IOException("the disk is full");
    }
  }

  /** Stops at the first pause. */
  private void run(Restarts restarts, String kind) throws IOException, InterruptedException {
    supervisor.run(
        restarts,
        () -> fail(kind),
        (failure, pause) -> {
          restartedAfter.add(failure);
          supervisor.stop();
        });
  }

  @ParameterizedTest
  @CsvSource({"LIMITED, unreachable", "TRANSIENT, unreachable", "ALL, damaged", "ALL, other"})
  void endsQuietlyWhenStoppedBetweenAttempts(Restarts restarts, String kind) throws Exception {
    run(restarts, kind);

    assertThat(restartedAfter).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"NONE, unreachable", "NONE, damaged", "LIMITED, other", "TRANSIENT, other"})
  void throwsFailureThatItMayNotRetry(Restarts restarts, String kind) {
    assertThatThrownBy(() -> run(restarts, kind)).isInstanceOf(Exception.class);

    assertThat(restartedAfter).isEmpty();
  }

  @Test
  void throwsDamageThatStopLeavesUnrepaired() {
    assertThatThrownBy(() -> run(Restarts.TRANSIENT, "damaged"))
        .isInstanceOf(BackupDamagedException.class);

    assertThat(restartedAfter).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"NONE, false, false", "TRANSIENT, true, false", "ALL, true, true"})
  void repeatsWriteInPlace(Restarts waitedOut, boolean afterOutage, boolean afterFullDisk)
      throws Exception {
    supervisor.stop(); // skips the pauses
    var retry = supervisor.inPlace(waitedOut, () -> false, restartedAfter::add);

    assertThat(retry.awaitRetry(new UnreachableStoreException("no answer", "wait", null), 2))
        .isEqualTo(afterOutage);
    assertThat(retry.awaitRetry(new IOException("the disk is full"), 2)).isEqualTo(afterFullDisk);
  }
}
