package io.lodestone.restore.plan;

/** What is left to do on a machine. */
public enum Remaining {
  EVERYTHING,
  /** The new data are in place. The services are stopped once more, to replace files. */
  FILES,
  /** The new data are in place. The member is started and proved, and then its dependents. */
  START,
  NOTHING;

  public boolean stopsServices() {
    return this == EVERYTHING || this == FILES;
  }
}
