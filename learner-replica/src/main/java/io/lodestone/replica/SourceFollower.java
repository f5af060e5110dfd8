package io.lodestone.replica;

import io.lodestone.mvcc.Engine;
import java.io.IOException;
import java.time.Instant;

/**
 * Keeps the replica's copy of its source up to date, and manages the engines in the data directory.
 * There is one implementation for each {@link ReplicaMode}: {@link WatchFollower} and {@link
 * RaftLogFollower}. {@link StandbyFollower} follows a backup repository. Confined to one thread,
 * except for {@link #stop}.
 */
interface SourceFollower {

  /** Receives the events of a follower, to serve its engine. Called on the follower's thread. */
  interface Listener {
    /**
     * Serves {@code engine} from now on, and closes the previous engine. Nothing was applied to
     * {@code engine} since it was opened.
     */
    void replaced(Engine engine) throws IOException;

    /** Reports that everything up to {@code revision} is visible. */
    void reached(long revision);

    /** Reports that the copy was up to date at {@code moment}. */
    void current(Instant moment);
  }

  /** Opens the copy of an earlier run, if any. */
  void resume() throws IOException;

  /** Follows the source until {@link #stop}. Any failure needs a person. */
  void run() throws IOException, InterruptedException;

  /** Makes {@link #run} end soon. */
  void stop();
}
