package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

final class ThreadsTest {
  @Test
  void aPoolsThreadsAreNumberedDaemonsThatHaveNotStarted() {
    ThreadFactory factory = Threads.numberedDaemons("store-read", 1);

    assertThat(factory.newThread(() -> {}).getName()).isEqualTo("store-read-1");
    Thread second = factory.newThread(() -> {});
    assertThat(second.getName()).isEqualTo("store-read-2");
    assertThat(second.isDaemon()).isTrue();
    assertThat(second.getState()).isEqualTo(Thread.State.NEW);
  }

  @Test
  void aNamedThreadIsADaemonOnlyIfItsCreatorIsOne() throws Exception {
    for (boolean daemon : new boolean[] {true, false}) {
      FutureTask<Thread> child = new FutureTask<>(() -> Threads.named("child", () -> {}));
      Thread creator = new Thread(child);
      creator.setDaemon(daemon);
      creator.start();

      assertThat(child.get().isDaemon()).isEqualTo(daemon);
    }
  }
}
