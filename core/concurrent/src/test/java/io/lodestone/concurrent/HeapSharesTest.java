package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
final class HeapSharesTest {
  private static final int MIB = 1 << 20;

  private final HeapShares shares = new HeapShares(128L * MIB);

  @Test
  void resizesBuffersAsBackupsComeAndGo() {
    HeapShares.Claim first = shares.join();
    assertThat(shares.bufferBytes()).isEqualTo(16L * MIB);
    assertThat(shares.fitting(100, MIB)).isEqualTo(100);

    List<HeapShares.Claim> others = List.of(shares.join(), shares.join(), shares.join());
    assertThat(shares.bufferBytes()).isEqualTo(2L * MIB);
    assertThat(shares.fitting(100, MIB)).isEqualTo(2);
    assertThat(shares.fitting(100, 8L * MIB)).isEqualTo(1);
    assertThat(shares.divide(100, 2)).isEqualTo(25);
    assertThat(shares.divide(4, 2)).isEqualTo(2);

    others.forEach(HeapShares.Claim::close);
    first.close();
    assertThat(shares.bufferBytes()).isEqualTo(128L * MIB);
  }

  @Test
  @Timeout(30)
  void runsOneTaskAtATimeInSmallHeap() throws Exception {
    HeapShares.Claim running = shares.awaitTaskTurn();
    FutureTask<HeapShares.Claim> next = new FutureTask<>(shares::awaitTaskTurn);
    Threads.daemon("task", next).start();

    assertThatThrownBy(() -> next.get(200, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    running.close();
    next.get().close();
  }
}
