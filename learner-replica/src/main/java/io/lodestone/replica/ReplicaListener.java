package io.lodestone.replica;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the progress of a {@link Replica}. The methods are called on the replica's own threads,
 * so they must not block.
 */
@NullMarked
public interface ReplicaListener {
  ReplicaListener SILENT = new ReplicaListener() {};

  /**
   * Reports that clients can read the copy, which is at {@code revision}. It is called again
   * whenever a new base has replaced the copy.
   */
  default void serving(List<String> clientUrls, long revision) {}

  /** Reports that the copy has every change up to {@code revision}. */
  default void reached(long revision) {}

  /**
   * Reports that the server takes writes from now on: it was promoted, now or in an earlier run.
   */
  default void promoted() {}
}
