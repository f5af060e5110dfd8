package io.lodestone.backup.daemon;

import io.lodestone.api.FailureText;
import io.lodestone.api.FileFailures;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs failures that do not end the agent. */
final class FailureLogging {
  private FailureLogging() {}

  /**
   * Begins a warning with the reason and a hint. An unexpected failure is an error with its stack
   * trace.
   */
  static LoggingEventBuilder log(Logger log, Exception failure) {
    if (failure instanceof LodestoneException known) {
      return log.atWarn()
          .addKeyValue("reason", known.getMessage())
          .addKeyValue("hint", known.hint());
    }
    if (failure instanceof IOException) {
      return log.atWarn()
          .addKeyValue("reason", FailureText.of(failure))
          .addKeyValue("hint", FileFailures.hint(failure));
    }
    return log.atError().setCause(failure);
  }
}
