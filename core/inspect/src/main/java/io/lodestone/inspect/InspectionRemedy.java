package io.lodestone.inspect;

import io.lodestone.api.Remedy;
import org.jspecify.annotations.NullMarked;

/** What the hints of findings advise. */
@NullMarked
public enum InspectionRemedy implements Remedy {
  /** Name the endpoints of all members. */
  NAME_ENDPOINTS,
  /** Allow the scan more time, or fewer keys. */
  SCAN_LONGER,
  /** Ask for the comparison of the members by its name. */
  COMPARE_ANYWAY,
  /** Compact, defragment and disarm. */
  RECLAIM
}
