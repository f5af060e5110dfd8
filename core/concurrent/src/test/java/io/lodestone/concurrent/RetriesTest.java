package io.lodestone.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.failsafe.RetryPolicyBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RetriesTest {
  private final AtomicInteger attempts = new AtomicInteger();

  private <E extends Exception> int fail(E failure) throws E {
    attempts.incrementAndGet();
    throw failure;
  }

  @Test
  void throwsLastFailureUnwrapped() {
    IOException failure = new IOException("no answer");
    RetryPolicyBuilder<Integer> policy = Retries.<Integer>upTo(3).handle(IOException.class);

    assertThatThrownBy(() -> Retries.get(policy, () -> fail(failure))).isSameAs(failure);
    assertThat(attempts).hasValue(3);
  }

  @Test
  void returnsLastResult() throws InterruptedException {
    RetryPolicyBuilder<Integer> policy = Retries.<Integer>upTo(3).handleResultIf(any -> true);

    assertThat(Retries.get(policy, attempts::incrementAndGet)).isEqualTo(3);
  }

  @Test
  void repeatsNoFailureThatIsNotNamed() {
    RetryPolicyBuilder<Integer> policy = Retries.<Integer>upTo(3).handleResult(0);
    for (Exception failure : List.of(new IllegalStateException(), new InterruptedException())) {
      assertThatThrownBy(() -> Retries.get(policy, () -> fail(failure))).isSameAs(failure);
    }

    assertThat(attempts).hasValue(2);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void endsPauseAtInterrupt() {
    RetryPolicyBuilder<Integer> policy =
        Retries.<Integer>upTo(Retries.UNLIMITED)
            .handleResult(1)
            .withDelay(Duration.ofHours(1))
            .onFailedAttempt(any -> Thread.currentThread().interrupt());

    assertThatThrownBy(() -> Retries.get(policy, attempts::incrementAndGet))
        .isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }
}
