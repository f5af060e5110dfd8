package io.lodestone.repository.source;

import com.google.common.base.Stopwatch;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Waits until a backup has all that its cluster had at a given time. Stateless. */
@NullMarked
public final class BackupCatchUp {
  private static final Duration POLL = Duration.ofMillis(500);

  /** An agent stores the time every ten seconds by default, also if nothing has changed. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private BackupCatchUp() {}

  /** Fails if the lineage ends before that time, and no agent extends it within a minute. */
  public static void await(Repository repository, Lineage lineage, Instant time, Clock clock)
      throws IOException, InterruptedException {
    Stopwatch waited = Stopwatch.createStarted();
    Optional<LogTail> tail = LogTail.read(repository.log(lineage));
    while (tail.isPresent() && tail.get().at().isBefore(time)) {
      if (!hasWriter(tail.get(), clock.instant())) {
        throw behind(tail.get(), clock, "no agent is extending it");
      }
      if (waited.elapsed().compareTo(TIMEOUT) > 0) {
        throw behind(tail.get(), clock, "its agent has not caught up within a minute");
      }
      TimeUnit.MILLISECONDS.sleep(POLL.toMillis());
      tail = LogTail.read(repository.log(lineage));
    }
  }

  private static boolean hasWriter(LogTail tail, Instant now) {
    return tail.writer()
        .filter(writer -> !writer.released() && writer.age(now).compareTo(TIMEOUT) < 0)
        .isPresent();
  }

  private static LodestoneException behind(LogTail tail, Clock clock, String reason) {
    return new LodestoneException(
        "the backup has not reached that time: it ends at revision "
            + tail.revision()
            + ", "
            + Quantities.age(tail.at(), clock.instant())
            + ", and "
            + reason,
        "check that the agent runs, and try again; if you mean the backup's end, name revision "
            + tail.revision());
  }
}
