package io.lodestone.repository.write;

import io.lodestone.concurrent.PeriodicTasks;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.WriterStatus;
import io.lodestone.repository.format.WriterIdentity;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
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

  private final WriterIdentity holder;
  private final Clock clock;
  private volatile Place place;

  /** The heartbeat's content, except for the time. */
  public record Place(EntryLog log, long epoch, long lastSeq) {}

  public Heartbeat(WriterIdentity holder, Clock clock, Place place) {
    this.holder = holder;
    this.clock = clock;
    this.place = place;
  }

  public void start(ScheduledExecutorService executor, Duration every) {
    PeriodicTasks.withFixedDelay(executor, every, this::beat);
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
    try {
      boolean taken = now.log.note().filter(note -> note.epoch() > now.epoch).isPresent();
      if (!taken) {
        now.log.writeNote(
            new WriterStatus(holder, now.epoch, clock.instant(), now.lastSeq, released));
      }
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .setCause(e)
          .log("cannot write the heartbeat; other agents may consider this one dead");
    }
  }
}
