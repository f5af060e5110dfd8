package io.lodestone.migrate.lockstep;

import java.io.IOException;

/**
 * Receives the progress of a {@link HistorySynthesizer}, on the replaying thread. An exception ends
 * the replay, which can be continued later.
 */
public interface HistorySynthesisListener {

  /** Called before anything is written. */
  void begins(HistorySynthesisCost cost) throws IOException;

  /** Called often: the destination is at {@code revision} of {@code target}. */
  void at(long revision, long target) throws IOException;
}
