package io.lodestone.operator.migration;

import io.lodestone.operator.crd.Assessment;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What the worker on one volume reports. It is all that a worker remembers of the pods before it.
 * Immutable.
 *
 * @param fingerprint of the staged data
 * @param failure why the last attempt has failed
 */
@NullMarked
record SeedReport(
    int round, State state, Optional<String> fingerprint, Optional<Assessment> failure) {
  static final SeedReport NONE = of(0, State.WRITING);

  enum State {
    WRITING,
    /** The member has keys. */
    NOT_EMPTY,
    /** The source no longer has the round's revision. */
    OUTDATED,
    STAGED,
    INSTALLED
  }

  static SeedReport of(int round, State state) {
    return new SeedReport(round, state, Optional.empty(), Optional.empty());
  }

  SeedReport withFailure(Assessment cause) {
    return new SeedReport(round, state, fingerprint, Optional.of(cause));
  }
}
