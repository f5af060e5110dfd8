package io.lodestone.replica;

import io.lodestone.revisions.leases.LeaseEndings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A follower that can hand its engine over while it runs. Thread-safe. */
@NullMarked
interface Promotable {
  /**
   * Applies what the copy can still get, and ends the follower. When this returns, the engine has
   * whole revisions only, and the follower no longer touches it. If this fails, the follower goes
   * on.
   *
   * @param force whether to go on although the rest cannot be read
   */
  Handover handOver(boolean force) throws IOException, InterruptedException;

  /**
   * Returns the leases that must end because the copy stays behind its source; empty if it does
   * not. Call it after {@link #handOver}. The caller closes the result.
   */
  default Optional<LeaseEndings> endLeases(boolean force) throws IOException, InterruptedException {
    return Optional.empty();
  }

  /**
   * Reports that the copy of {@code revision} now takes writes after {@code startRevision}, as a
   * cluster with this id.
   */
  default void promoted(long revision, long startRevision, long clusterId) {}

  /**
   * What a promotion needs of the follower.
   *
   * @param engineDirectory where the engine lies
   * @param sourceRevision the newest revision that the source is known to have had
   */
  record Handover(Path engineDirectory, long sourceRevision) {}
}
