package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PreparedTaskTest {
  private final AtomicInteger calls = new AtomicInteger();

  @Test
  void neverCallsUnlessReleased() {
    new PreparedTask<>("test", calls::incrementAndGet).close();

    assertThat(calls).hasValue(0);
  }

  @Test
  void callsOnce() throws Exception {
    try (PreparedTask<Integer> task = new PreparedTask<>("test", calls::incrementAndGet)) {
      assertThat(task.result()).isEqualTo(1);
      task.release();
      assertThat(task.result()).isEqualTo(1);
    }
  }
}
