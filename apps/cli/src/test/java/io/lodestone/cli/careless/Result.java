package io.lodestone.cli.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.cli.Cli;
import java.io.IOException;

/**
 * How a command ended.
 *
 * @param repeated whether the same command was killed just before, and may have done a part
 */
record Result(Cli.Outcome outcome, boolean repeated) {
  private static final int UNFINISHED = 3;

  boolean succeeded() {
    return outcome.exitCode() == 0;
  }

  /** Whether the command must have changed nothing. */
  boolean refused() {
    return !succeeded() && outcome.exitCode() != UNFINISHED && !repeated;
  }

  JsonNode json() throws IOException {
    return outcome.json();
  }
}
