package io.lodestone.migrate.cutover;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Threads;
import io.lodestone.migrate.follow.CatchUpReplication;
import io.lodestone.migrate.follow.LeasesAndCompaction;
import io.lodestone.migrate.journal.Journal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the reads and journal lines that writers will wait for in advance, so that their code is
 * loaded and compiled by then. Following a cluster needs few single requests, and uncompiled each
 * takes milliseconds.
 */
final class FenceWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(FenceWarmUp.class);

  /** Java compiles a method after 256 calls, or later while its compilers are busy. */
  private static final int ROUNDS = 400;

  private static final int LINES_EACH_ROUND = 4;
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final Thread thread = Threads.daemon("migrate-warm-up", this::run);
  private volatile boolean stopped;

  FenceWarmUp(EtcdConnection source, EtcdConnection destination) {
    this.source = source;
    this.destination = destination;
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      LeasesAndCompaction unused = LeasesAndCompaction.of(source, -1);
      for (int round = 0; round < ROUNDS && !stopped; round++) {
        long unusedRevision = source.appliedRevision(source.endpoints().get(0));
        long unusedLeader = destination.leaderKnownTo(destination.endpoints().get(0));
        for (int line = 0; line < LINES_EACH_ROUND; line++) {
          Journal.warmUp();
        }
        TimeUnit.MILLISECONDS.sleep(1);
      }
    } catch (LodestoneException e) {
      LOG.atDebug().setCause(e).log("the warm-up for the cutover has ended early");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Follows the source until the warm-up has ended and the compilers are idle, for a few seconds at
   * most. A compiler would take a core from the cutover.
   */
  void await(CatchUpReplication replication) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LONGEST_WAIT.toNanos();
    CompilerActivity compilers = CompilerActivity.watch();
    LOG.atDebug().log("waiting until the cutover's code is compiled");
    replication.followUntil(
        () -> (compilers.isIdle() && !thread.isAlive()) || System.nanoTime() - deadline > 0);
  }

  /** Makes no further requests. */
  void stop() {
    stopped = true;
  }
}
