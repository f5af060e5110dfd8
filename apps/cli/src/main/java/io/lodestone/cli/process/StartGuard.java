package io.lodestone.cli.process;

import com.google.common.primitives.Longs;
import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.concurrent.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/** The script {@code start-guard}, which lets etcd start on its data if the check cannot run. */
@NullMarked
public final class StartGuard {
  private static final Path PIPE = Path.of("/dev/fd/9");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private StartGuard() {}

  /**
   * Tells the guard, if there is one, that any failure from now on must keep etcd down. Also ends
   * this process if the guard is killed, since its caller then takes the repair for ended.
   */
  public static void blockStart() {
    Optional<Long> pid =
        Optional.ofNullable(System.getenv("LODESTONE_START_GUARD")).map(Longs::tryParse);
    // A process that has only inherited the variable may have a jar at that descriptor.
    if (pid.isEmpty() || Files.isRegularFile(PIPE)) {
      return;
    }
    PeriodicTasks.withFixedDelay(
        Executors.newSingleThreadScheduledExecutor(Threads.daemons("start-guard")),
        Duration.ZERO,
        POLL_INTERVAL,
        () -> {
          if (ProcessHandle.of(pid.get()).isEmpty()) {
            Runtime.getRuntime().halt(ExitCodes.FAILED);
          }
        });
    try {
      Files.writeString(PIPE, "blocked\n", StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
