package io.lodestone.inspect;

import com.google.common.base.Throwables;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs an inspection on a thread of its own, and interrupts it if it takes too long. Immutable. */
record TimeLimitedInspection(Inspection inspection, Duration limit) implements Inspection {
  /** How long an interrupted inspection gets to close its connections and delete its files. */
  private static final long CLEANUP_SECONDS = 5;

  @Override
  public String name() {
    return inspection.name();
  }

  @Override
  public List<InspectionFinding> inspect() throws IOException, InterruptedException {
    FutureTask<List<InspectionFinding>> findings = new FutureTask<>(inspection::inspect);
    Thread thread = new Thread(findings, Thread.currentThread().getName() + "-" + name());
    thread.setDaemon(true);
    thread.start();
    try {
      return findings.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new LodestoneException(
          "it did not end within " + limit.toSeconds() + " s",
          "check the members, then run: lodestone inspect " + name(),
          e);
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), IOException.class);
      Throwables.throwIfUnchecked(e.getCause());
      throw new IllegalStateException("another thread interrupted inspection " + name(), e);
    } finally {
      thread.interrupt();
      TimeUnit.SECONDS.timedJoin(thread, CLEANUP_SECONDS);
    }
  }
}
