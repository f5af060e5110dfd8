package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the limiter in a JVM of its own, which has a command's options and its largest heap. */
@NullMarked
final class HeapGrowthLimiterTest {
  @ParameterizedTest
  @ValueSource(strings = {"backup-agent", "restore"})
  void keepsPromotedGarbageFromFillingTheHeap(String profile) throws Exception {
    List<String> options =
        List.of(
            "@src/main/jvm/default.options",
            "@src/main/jvm/" + profile + ".options",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UseSerialGC",
            "-Xmx512m");

    String largestMib = ProgramRunner.run(JavaProgram.command(Churn.class, options));

    assertThat(Integer.parseInt(largestMib.strip())).isLessThan(170);
  }

  /** Replaces 20 MiB of live data fifty times, and prints the largest size of the heap. */
  static final class Churn {
    private static final byte[][] LIVE = new byte[2_000][];

    private Churn() {}

    public static void main(String[] arguments) {
      HeapGrowthLimiter limiter = new HeapGrowthLimiter();
      long largest = 0;
      for (int i = 0; i < 50 * LIVE.length; i++) {
        LIVE[i % LIVE.length] = new byte[10 << 10];
        largest = Math.max(largest, Runtime.getRuntime().totalMemory());
        limiter.collectIfGrown();
      }
      System.out.println(largest >> 20);
    }
  }
}
