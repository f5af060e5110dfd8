package io.lodestone.repository.objects;

import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;

/** A client that repeats requests to a busy server for so long that it seems to get no answer. */
@NullMarked
public interface ReportsOverload {
  /** The status of the last 503 or 429, if it came after {@code nanos} of the monotonic clock. */
  OptionalInt overloadSince(long nanos);
}
