package io.lodestone.replica;

import io.lodestone.api.LodestoneException;
import org.jspecify.annotations.NullMarked;

/** Thrown if a replica that follows as a Raft learner is no member of its cluster any more. */
@NullMarked
public final class ReplicaRemovedException extends LodestoneException {
  private static final long serialVersionUID = 1L;

  ReplicaRemovedException(String message, String hint) {
    super(message, hint);
  }
}
