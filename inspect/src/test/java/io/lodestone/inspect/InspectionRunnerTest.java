package io.lodestone.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.inspect.InspectionFinding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Inspections that do not end by themselves. */
@Timeout(30)
final class InspectionRunnerTest {
  private static final class Endless implements Inspection {
    private volatile boolean ended;

    @Override
    public String name() {
      return "endless";
    }

    @Override
    public List<InspectionFinding> inspect() throws InterruptedException {
      try {
        new CountDownLatch(1).await();
        return List.of();
      } finally {
        ended = true;
      }
    }
  }

  @Test
  void anInspectionThatTakesTooLongIsStoppedAndBecomesAFinding() throws Exception {
    Endless endless = new Endless();
    InspectionRunner runner = new InspectionRunner();

    runner.run(new TimeLimitedInspection(endless, Duration.ofMillis(500)));

    assertThat(endless.ended).isTrue();
    InspectionFinding finding = runner.result(Instant.EPOCH).entries().get(0).finding();
    assertThat(finding.kind()).isEqualTo(Kind.FAILED);
    assertThat(finding.seen()).contains("did not end within");
  }

  @Test
  void anInterruptIsPassedOn() {
    Inspection limited = new TimeLimitedInspection(new Endless(), Duration.ofHours(1));
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> new InspectionRunner().run(limited))
        .isInstanceOf(InterruptedException.class);
  }
}
