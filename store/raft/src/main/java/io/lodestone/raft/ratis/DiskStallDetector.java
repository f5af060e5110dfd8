package io.lodestone.raft.ratis;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if its disk hangs, so that members with working disks can continue.
 * These members would not elect another leader by themselves, because they still get heartbeats
 * from the old one. Confined to the timer thread.
 */
final class DiskStallDetector {
  private static final Logger LOG = LoggerFactory.getLogger(DiskStallDetector.class);

  private final RatisDivision division;
  private final RaftReconfiguration membership;
  private final Duration timeout;
  private long written = -1;
  private long sinceNanos;

  /**
   * Makes the leader step down if entries wait for the disk, and none was written for {@code
   * timeout}.
   */
  DiskStallDetector(RatisDivision division, RaftReconfiguration membership, Duration timeout) {
    this.division = division;
    this.membership = membership;
    this.timeout = timeout;
  }

  /**
   * Checks the disk; must be called regularly. {@code now} is a time of {@link System#nanoTime}.
   */
  void check(long now) {
    long writtenNow = division.writtenIndex();
    boolean waits = division.leads() && division.lastIndex() > writtenNow;
    if (!waits || writtenNow != written) {
      written = writtenNow;
      sinceNanos = now;
    } else if (now - sinceNanos > timeout.toNanos()) {
      sinceNanos = now;
      // This comes before the log message, which may go to the hanging disk.
      membership.stepDown();
      LOG.atError()
          .addKeyValue("waitedSeconds", timeout.toSeconds())
          .addKeyValue(
              "hint", "check the data directory's disk; another member will take over as leader")
          .log("log writes to the disk have stalled; this leader is stepping down");
    }
  }
}
