package io.lodestone.inspect.space;

import io.lodestone.api.Remedy;

/** What the hints of {@link Reclaim} advise. */
public enum ReclaimRemedy implements Remedy {
  /** Name the endpoints of all members. */
  NAME_ENDPOINTS,
  /** Find the keys that take the space. */
  FIND_LARGE_KEYS,
  /** Let the backup catch up. */
  BACK_UP,
  /** Name the repository, or accept a gap in the backup. */
  NAME_BACKUP,
  /** Name the quota of members that report none. */
  NAME_QUOTA,
  /** Keep fewer revisions. */
  KEEP_LESS
}
