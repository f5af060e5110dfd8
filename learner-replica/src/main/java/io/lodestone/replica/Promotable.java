package io.lodestone.replica;

import java.io.IOException;
import java.nio.file.Path;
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
