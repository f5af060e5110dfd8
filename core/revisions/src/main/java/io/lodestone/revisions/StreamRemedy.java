package io.lodestone.revisions;

import io.lodestone.api.Remedy;
import org.jspecify.annotations.NullMarked;

/** What the hints about a stream of revisions advise. */
@NullMarked
public enum StreamRemedy implements Remedy {
  /** Restore or read single keys, since the source has no whole cluster. */
  USE_SELECTED_KEYS
}
