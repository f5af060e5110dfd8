package io.lodestone.repository;

import io.lodestone.repository.chain.EntryLog;
import java.io.IOException;
import java.util.Optional;

/**
 * Stores the newest {@link DrillProof} of one lineage in the repository, in an object that is
 * overwritten.
 */
final class DrillProofs {

  private final EntryLog log;

  DrillProofs(EntryLog log) {
    this.log = log;
  }

  Optional<DrillProof> last() throws IOException {
    return Notes.read(log.store(), log.names().proof(), DrillProof.class);
  }

  void set(DrillProof proof) throws IOException {
    Notes.write(log.store(), log.names().proof(), proof);
  }
}
