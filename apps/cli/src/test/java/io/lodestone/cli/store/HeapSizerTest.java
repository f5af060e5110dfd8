package io.lodestone.cli.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.sandbox.JavaProgram;
import io.lodestone.sandbox.ProgramRunner;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Runs the sizer in a JVM of its own, which has the store's options and its smallest heap. */
@NullMarked
final class HeapSizerTest {
  private static final int LARGE_MIB = 150;
  private static final int SMALL_MIB = 100;

  @Test
  void growsHeapUnderEachLoadAndShrinksItAfterwards() throws Exception {
    List<String> options = List.of("@src/main/jvm/store.options", "-XX:+UseSerialGC", "-Xmx288m");

    String output = ProgramRunner.run(JavaProgram.command(TwoLoads.class, options));

    assertThat(output.lines()).containsExactly("small", "large", "small", "large", "small");
  }

  /** Prints the size of the heap at first, and then under and after each of two loads. */
  static final class TwoLoads {
    private static final Duration PERIOD = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** About 20 MiB, as in a store. */
    private static final byte[][] LIVE = new byte[20_000][1_000];

    /** These survive a young collection, as calls in progress do. */
    private static final byte[][] IN_FLIGHT = new byte[20_000][];

    private TwoLoads() {}

    public static void main(String[] arguments) {
      printSize();
      try (HeapSizer sizer = new HeapSizer(PERIOD)) {
        sizer.start();
        for (int load = 0; load < 2; load++) {
          allocateUntilLarge();
          printSize();
          idleUntilSmall();
          printSize();
        }
      }
    }

    private static void allocateUntilLarge() {
      long start = System.nanoTime();
      while (heapMib() < LARGE_MIB && System.nanoTime() - start < TIMEOUT.toNanos()) {
        for (int i = 0; i < IN_FLIGHT.length; i++) {
          IN_FLIGHT[i] = new byte[LIVE[i].length / 10];
        }
      }
    }

    private static void idleUntilSmall() {
      await("a small heap").atMost(TIMEOUT).until(() -> heapMib() <= SMALL_MIB);
    }

    private static void printSize() {
      long mib = heapMib();
      System.out.println(mib >= LARGE_MIB ? "large" : mib <= SMALL_MIB ? "small" : mib + " MiB");
    }

    private static long heapMib() {
      return Runtime.getRuntime().totalMemory() >> 20;
    }
  }
}
