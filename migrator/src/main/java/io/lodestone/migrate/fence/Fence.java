package io.lodestone.migrate.fence;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;

/**
 * Stops writes on a cluster, so that it gets no new revisions while a migration switches clusters
 * ({@link #raise}), and allows them again ({@link #lower}). Both methods may be called repeatedly,
 * for example by the next run.
 */
public interface Fence {

  /** Prepares to raise the fence, and fails if that would not be possible. Changes nothing. */
  void prepare();

  /**
   * Stops the writes, and returns the cluster's last revision. Fails if it still changes. The
   * member that the connection asks next has applied everything before the fence.
   */
  @CanIgnoreReturnValue
  long raise() throws IOException, InterruptedException;

  /** Allows writes again. When this returns, the cluster accepts them as before. */
  void lower() throws IOException, InterruptedException;

  /** Whether the fence stops all writes, also our own. */
  boolean stopsReplay();
}
