package io.lodestone.cli.recover;

import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Questions;
import io.lodestone.cli.process.Ending;
import io.lodestone.restore.recover.Recovery;
import java.io.IOException;

/**
 * What a recovery, an undo and a rejoin have in common: the job, and the person who watches and
 * confirms it. Confined to one thread.
 *
 * @param confirmed whether the command line has answered the question already
 */
record RecoverySession(
    Recovery recovery,
    RecoveryDisplay display,
    Questions questions,
    OutputOption output,
    boolean confirmed,
    boolean dryRun) {
  /** One of those commands. */
  interface Work {
    Ending run(RecoverySession session) throws IOException, InterruptedException;
  }

  /** Returns only if a person has agreed. */
  void confirm() throws IOException {
    if (!confirmed) {
      questions.confirm();
    }
  }
}
