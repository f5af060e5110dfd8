package io.lodestone.restore.machine.platform;

import io.lodestone.restore.machine.units.AgentUnit;
import java.io.IOException;

/** Runs automatic repair before each start of a member. */
public interface StartHook {
  /** What a report calls it. */
  String name();

  /** Says when it runs, for a report. */
  default String occasion() {
    return "before each start of etcd";
  }

  /** Has the program and the settings that the repair uses. */
  AgentUnit agent();

  /**
   * Turns it on for this cluster of the agent's settings. Does not restart etcd, and may be
   * repeated.
   */
  void install(String cluster) throws IOException, InterruptedException;

  /**
   * Whether the member is set up to call it. On a replaced machine, it must then be installed
   * again.
   */
  boolean isOn() throws IOException, InterruptedException;

  /** Turns it off. May be repeated. */
  void remove() throws IOException, InterruptedException;

  /** Fails with a hint if {@link #install} could not work now. Changes nothing. */
  default void requireInstallable() throws IOException, InterruptedException {}
}
