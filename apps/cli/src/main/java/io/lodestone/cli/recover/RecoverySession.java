package io.lodestone.cli.recover;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Runner;
import io.lodestone.restore.recover.Recovery;
import java.io.IOException;

/**
 * What a recovery, an undo and a rejoin have in common: the job, and the person who watches and
 * confirms it. Confined to one thread.
 *
 * @param canBeConfirmed whether the command line says yes, or a person can be asked
 */
record RecoverySession(
    Recovery recovery,
    RecoveryDisplay display,
    Questions questions,
    OutputOption output,
    Runner runner,
    boolean canBeConfirmed) {
  /** One of those commands. */
  interface Work {
    Ending run(RecoverySession session) throws IOException, InterruptedException;
  }
}
