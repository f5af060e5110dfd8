package io.lodestone.repository.notes;

import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.notes.CheckResults.Drill;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the newest {@link DrillProof} of one lineage in the repository, in an object that is
 * overwritten.
 */
public final class DrillProofs {

  private final EntryLog log;

  public DrillProofs(EntryLog log) {
    this.log = log;
  }

  public Optional<DrillProof> last() throws IOException {
    return Notes.read(log.store(), log.names().proof(), DrillProof.class);
  }

  public void set(DrillProof proof) throws IOException {
    Notes.write(log.store(), log.names().proof(), proof);
  }

  /**
   * Keeps a proof, and refutes a failed drill of the same or an older revision. Does neither while
   * one of the {@link SourceMismatches} is open.
   *
   * @param stateAt when the proved revision was the cluster's newest
   */
  public void recordPass(DrillProof proof, Instant stateAt) throws IOException {
    if (new SourceMismatches(log).open().isPresent()) {
      return;
    }
    set(proof);
    new CheckResults(log)
        .set(new Drill(proof.provedAt(), proof.revision(), Optional.of(stateAt), Optional.empty()));
  }

  /** Records a failed drill, which the verdict shows until a later one passes. */
  public void recordFailure(long revision, String reason, Clock clock, Consumer<String> warnings) {
    Drill failed = new Drill(clock.instant(), revision, Optional.empty(), Optional.of(reason));
    OptionalWrites.tryWrite("the failed drill", warnings, () -> new CheckResults(log).set(failed));
  }
}
