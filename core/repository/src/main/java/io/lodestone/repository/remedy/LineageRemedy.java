package io.lodestone.repository.remedy;

import io.lodestone.api.Remedy;

/** Advises to do something with one lineage, by its name. */
public record LineageRemedy(Action action, String lineage) implements Remedy {
  /** What to do with the lineage. */
  public enum Action {
    RESTORE,
    UNMARK,
    DROP,
    /** Record that it is the one in use. */
    ACCEPT,
    /** Copy some of its keys into the running cluster. */
    RESTORE_KEYS,
    /** Recover it in the place of the running cluster. */
    REPLACE_CLUSTER
  }
}
