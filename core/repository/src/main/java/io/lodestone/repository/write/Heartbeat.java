package io.lodestone.repository.write;

import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.WriterIdentity;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the object {@code writer.json} regularly, so that other agents see that this writer is
 * alive. If an update fails, the failure is logged, and the next update tries again. If updates
 * fail for long, another agent may take over. That is safe, since this writer can then no longer
 * append to the backup log. Thread-safe.
 */
public final class Heartbeat {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

  /**
   * Above the default time between idle entries, and below the time after which others take over.
   */
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(12);

  /** Only the heartbeat shows that the last entries of a log are missing. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(1);

  private static final int CHECKS_PER_BEAT = 10;

  private final WriterIdentity holder;
  private final Clock clock;
  private volatile Place place;

  /** The last attempt, and whether it has failed. */
  private volatile Optional<WriterStatus> written = Optional.empty();

  private volatile boolean failed;

  /**
   * The heartbeat's content, except for the time.
   *
   * @param entryAt the time of the last entry, if it stands in for heartbeats
   */
  public record Place(EntryLog log, long epoch, long lastSeq, Optional<Instant> entryAt) {}

  public Heartbeat(WriterIdentity holder, Clock clock, Place place) {
    this.holder = holder;
    this.clock = clock;
    this.place = place;
  }

  public void start(ScheduledExecutorService executor, Duration every) {
    if (place.entryAt.isEmpty()) {
      PeriodicTasks.withFixedDelay(executor, every, this::beat);
    } else {
      PeriodicTasks.withFixedDelay(
          executor, every.dividedBy(CHECKS_PER_BEAT), () -> beatIfDue(every));
    }
  }

  /** While entries show that the writer lives, most heartbeats are not needed. */
  private void beatIfDue(Duration every) {
    if (written.filter(last -> !isDue(last, every)).isEmpty()) {
      beat();
    }
  }

  private boolean isDue(WriterStatus last, Duration every) {
    Instant now = clock.instant();
    Place end = place;
    WriterStatus seen =
        end.entryAt.map(at -> last.afterEntry(end.epoch, end.lastSeq, at)).orElse(last);
    return last.age(now).compareTo(failed ? every : LONGEST_GAP) >= 0
        || seen.age(now).compareTo(LONGEST_SILENCE) >= 0;
  }

  public void moveTo(Place next) {
    place = next;
  }

  /** Writes the note now, unless a later epoch has written its own. */
  public void beat() {
    write(false);
  }

  /** Records that the writer has ended regularly. */
  public void release() {
    write(true);
  }

  private synchronized void write(boolean released) {
    Place now = place;
    WriterStatus status =
        new WriterStatus(holder, now.epoch, clock.instant(), now.lastSeq, released);
    written = Optional.of(status);
    try {
      boolean taken = now.log.note().filter(note -> note.epoch() > now.epoch).isPresent();
      if (!taken) {
        now.log.writeNote(status);
      }
      failed = false;
    } catch (IOException | RuntimeException e) {
      failed = true;
      LOG.atWarn()
          .setCause(e)
          .log("cannot write the heartbeat; other agents may consider this one dead");
    }
  }
}
