package io.lodestone.repository.notes;

import io.lodestone.repository.DrillProof;
import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.util.Optional;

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
}
