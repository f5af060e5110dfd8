package io.lodestone.compare;

import io.lodestone.api.Remedy;

/** What the hints of a comparison advise. */
public enum ComparisonRemedy implements Remedy {
  /** Name the members of the cluster that the replica follows. */
  NAME_OWN_SOURCE
}
