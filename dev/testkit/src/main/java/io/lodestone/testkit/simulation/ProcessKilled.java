package io.lodestone.testkit.simulation;

/** Unwinds the code of a process that has died. It has no stack trace, since kills are frequent. */
final class ProcessKilled extends Error {
  private static final long serialVersionUID = 1;

  ProcessKilled(String process) {
    super(process, null, false, false);
  }
}
