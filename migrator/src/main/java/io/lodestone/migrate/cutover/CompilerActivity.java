package io.lodestone.migrate.cutover;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells when the JVM's compilers have caught up with a steady load. Confined to one thread. */
final class CompilerActivity {
  private static final Duration WINDOW = Duration.ofMillis(250);

  /** The compilers are never entirely idle, since ever rarer methods reach their thresholds. */
  private static final long IDLE_MILLIS = 25;

  private final LongSupplier compiledMillis;
  private final LongSupplier nanoTime;
  private long windowNanos;
  private long millisBeforeWindow;

  /** Watches this JVM from now on. */
  static CompilerActivity watch() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    boolean measured = compilers != null && compilers.isCompilationTimeMonitoringSupported();
    return new CompilerActivity(
        measured ? compilers::getTotalCompilationTime : () -> 0, System::nanoTime);
  }

  /**
   * @param compiledMillis the time that all compilations so far have taken
   */
  CompilerActivity(LongSupplier compiledMillis, LongSupplier nanoTime) {
    this.compiledMillis = compiledMillis;
    this.nanoTime = nanoTime;
    beginWindow();
  }

  private void beginWindow() {
    windowNanos = nanoTime.getAsLong();
    millisBeforeWindow = compiledMillis.getAsLong();
  }

  /** Whether little was compiled in the last quarter of a second. To be asked often. */
  boolean isIdle() {
    if (compiledMillis.getAsLong() - millisBeforeWindow > IDLE_MILLIS) {
      beginWindow();
    }
    return nanoTime.getAsLong() - windowNanos >= WINDOW.toNanos();
  }
}
