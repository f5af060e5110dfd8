package io.lodestone.restore.plan;

/** The steps of a rejoin. */
public enum RejoinStep {
  STOP,
  REMOVE,
  ADD,
  REPLACE,
  START,
  COMPARE,
  PROMOTE,
  FINISH
}
