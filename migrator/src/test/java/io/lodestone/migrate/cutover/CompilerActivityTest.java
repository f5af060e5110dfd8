package io.lodestone.migrate.cutover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CompilerActivityTest {
  private final AtomicLong compiledMillis = new AtomicLong(9_000);
  private final AtomicLong nanos = new AtomicLong(-5);
  private final CompilerActivity compilers = new CompilerActivity(compiledMillis::get, nanos::get);

  private boolean isIdleAfter(long millis, long compiled) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    compiledMillis.addAndGet(compiled);
    return compilers.isIdle();
  }

  @Test
  void compilersThatDoLittleAreIdleAfterAQuarterOfASecond() {
    assertThat(isIdleAfter(200, 10)).isFalse();
    assertThat(isIdleAfter(50, 10)).isTrue();
  }

  @Test
  void manySmallCompilationsAreActivity() {
    for (int step = 0; step < 100; step++) {
      assertThat(isIdleAfter(10, 2)).isFalse();
    }
  }

  @Test
  void aLongCompilationStartsTheWaitAgain() {
    assertThat(isIdleAfter(240, 0)).isFalse();
    assertThat(isIdleAfter(10, 200)).isFalse();
    assertThat(isIdleAfter(240, 0)).isFalse();
    assertThat(isIdleAfter(10, 0)).isTrue();
  }
}
