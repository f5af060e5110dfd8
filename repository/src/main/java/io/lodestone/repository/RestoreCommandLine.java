package io.lodestone.repository;

import io.lodestone.api.ShellWords;
import io.lodestone.repository.chain.EntryLog;

/** The hints that errors about damage share. */
final class RestoreCommandLine {

  static final String NOTHING_INTACT =
      "restore from a second repository, or bring the object back from an older version in the"
          + " bucket; 'lodestone backup list' shows the other lineages";

  private RestoreCommandLine() {}

  /** The command that restores one revision of a log, without its target. */
  static String of(EntryLog log, long revision) {
    return "lodestone restore --repository "
        + ShellWords.quote(log.store().location())
        + " --lineage "
        + log.names().lineage()
        + " --to-revision "
        + revision
        + " ...";
  }
}
