package io.lodestone.restore.state;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.swap.DataReplacement;
import java.time.Instant;
import java.util.Optional;

/**
 * What the journals of a recovery and a rejoin have in common. Immutable.
 *
 * @param <S> the stages, in the order in which they are reached
 * @param <J> the journal itself
 */
public sealed interface StepJournal<S extends Enum<S>, J extends StepJournal<S, J>>
    permits Journal, RejoinJournal {
  /** Returns the member as it was found before anything was moved. */
  Installation installation();

  /** Returns the name of the directory, inside the data directory, that has new and old data. */
  String aside();

  /** Returns how far the swap had come, if the journal began in version 1. */
  Optional<DataReplacement.Progress> swapInVersion1();

  /** Returns the last stage whose work is on disk. */
  S stage();

  /** Returns this journal at another stage. */
  J at(S next, Instant now);

  default boolean reached(S other) {
    return stage().compareTo(other) >= 0;
  }

  /** Returns the swap of the data, which records its own progress. */
  default DataReplacement swapOn(Machine machine) {
    return DataReplacement.of(machine, installation(), aside(), swapInVersion1());
  }
}
