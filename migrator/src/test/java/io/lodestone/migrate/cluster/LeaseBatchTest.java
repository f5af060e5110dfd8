package io.lodestone.migrate.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LeaseId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LeaseBatchTest {
  private static final List<LeaseId> LEASES =
      LongStream.rangeClosed(1, 500).mapToObj(LeaseId::new).toList();

  @Test
  void asksConcurrentlyAndAnswersInOrder() throws InterruptedException {
    CountDownLatch together = new CountDownLatch(50);

    Map<LeaseId, Long> answers =
        LeaseBatch.map(
            LEASES,
            lease -> {
              together.countDown();
              together.await();
              return lease.value();
            });

    assertThat(answers.values())
        .containsExactlyElementsOf(LEASES.stream().map(LeaseId::value).toList());
  }

  @Test
  void failureInterruptsOtherCallsAndDropsWaitingOnes() {
    CountDownLatch never = new CountDownLatch(1);
    AtomicInteger begun = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    LeaseBatch.Change failFirst =
        lease -> {
          begun.incrementAndGet();
          try {
            if (lease.value() == 1) {
              throw new IllegalStateException("refused");
            }
            never.await();
          } finally {
            ended.incrementAndGet();
          }
        };

    assertThatThrownBy(() -> LeaseBatch.forEach(LEASES, failFirst)).hasMessage("refused");

    await().until(() -> ended.get() == begun.get());
    assertThat(begun).hasValueLessThan(100);
  }
}
