package io.lodestone.restore.machine;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.util.List;

/**
 * A program that the machine keeps running. Stopping or starting it twice is harmless. Immutable.
 * Journals store it as JSON, so {@code Platforms.serviceTypes} lists its types.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public interface Service {
  /** What a plan calls it. */
  String describe();

  /** What the machine calls it, such as the name of its unit. */
  default String name() {
    return describe();
  }

  /** Whether the machine meant to run it when it was found. */
  boolean wanted();

  /** When this returns, the program has ended, and is not started again. */
  void stop(Machine machine) throws IOException, InterruptedException;

  /** Returns before the program is ready. */
  void start(Machine machine) throws IOException, InterruptedException;

  /** Returns the last lines of its log, or else says where to look. */
  String recentLog(Machine machine) throws IOException, InterruptedException;

  /** Returns the command line that it is set up with; empty if its manifest or unit is missing. */
  List<String> command(Machine machine) throws IOException;

  /** Returns the command that shows its log. */
  default String logCommand() {
    return "journalctl -u " + name();
  }

  /** Whether its program is a file of the machine, and not of an image. */
  default boolean runsInstalledProgram() {
    return false;
  }

  /** Whether the addresses that it listens on, loopback included, are not the machine's. */
  default boolean hasOwnNetwork() {
    return false;
  }
}
