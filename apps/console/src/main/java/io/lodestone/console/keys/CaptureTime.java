package io.lodestone.console.keys;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * When the backup agent saw a revision.
 *
 * @param late whether the agent had been away, so that the revision may be much older
 */
@NullMarked
public record CaptureTime(Instant at, boolean late) {}
