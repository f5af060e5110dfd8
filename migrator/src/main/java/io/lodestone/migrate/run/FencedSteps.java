package io.lodestone.migrate.run;

import java.io.IOException;

/** The steps of a cutover for which writers wait. If one fails, the caller lifts the fence. */
public interface FencedSteps {
  /** Stops the source's writers, and returns its last revision. */
  long fence() throws IOException, InterruptedException;

  /** When this returns, the destination runs and has the revision {@code last}. */
  void drain(long last) throws IOException, InterruptedException;

  /** Gives the destination the source's leases and compaction. */
  void align() throws IOException, InterruptedException;

  /** Fails unless both sides are equal at {@code last}, and the destination can take writes. */
  void prove(long last) throws IOException, InterruptedException;

  /** Whether the destination holds every lease when it opens, so that none needs a renewal. */
  boolean holdsLeases();

  /** Lets the destination take clients' writes. */
  void open() throws IOException, InterruptedException;
}
