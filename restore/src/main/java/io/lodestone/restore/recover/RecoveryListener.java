package io.lodestone.restore.recover;

import io.lodestone.restore.RestoreListener;

/** Receives the progress of a recovery, on its thread. */
public interface RecoveryListener extends RestoreListener {
  /** The steps of a recovery or an undo, in order. */
  enum Step {
    SEND,
    RESTORE,
    STOP,
    REPLACE,
    START,
    AWAIT_QUORUM,
    PROVE,
    FINISH,
    BRING_BACK
  }

  /** Reports that a step begins on a machine. */
  default void step(Step step, String host) {}
}
