package io.lodestone.restore.recover;

import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.state.Journal;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A member after a recovery or an undo. Immutable.
 *
 * @param aside the directory with the data that are not in use
 * @param proof empty after an undo
 */
public record RecoveredMember(String host, String member, String aside, Optional<HashProof> proof) {
  static RecoveredMember of(String host, Journal journal) {
    return new RecoveredMember(
        host,
        journal.member(),
        Path.of(journal.installation().dataDirectory(), journal.aside()).toString(),
        journal.proof().filter(any -> journal.stage() == Journal.Stage.DONE));
  }
}
