package io.lodestone.repository.objects;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;

/**
 * What a bucket does against the deletion and replacement of objects. Immutable.
 *
 * @param defaultRetention the lock that new objects get, such as {@code compliance, 30 days}
 */
public record BucketProtection(State versions, State lock, Optional<String> defaultRetention) {
  /** Whether a feature of the bucket is in use. */
  public enum State {
    ON,
    OFF,
    /** Of versions only: old ones are kept, new ones are not. */
    SUSPENDED,
    /** The server does not tell, or not to these credentials. */
    UNKNOWN;

    /** Reads the status in S3's answer to GetBucketVersioning. */
    public static State ofVersioning(String status) {
      return switch (status.toLowerCase(Locale.ROOT)) {
        case "enabled" -> ON;
        case "suspended" -> SUSPENDED;
        default -> OFF;
      };
    }
  }

  /** The error code with which S3 says that a bucket has no object lock. */
  public static final String NO_LOCK = "ObjectLockConfigurationNotFoundError";

  /** Asks a store. A server that answers these requests with status 500 counts as not telling. */
  public static Optional<BucketProtection> of(ObjectStore store) throws IOException {
    try {
      return store.protection();
    } catch (UnreachableStoreException e) {
      if (!e.isInternalError()) {
        throw e;
      }
      return Optional.of(new BucketProtection(State.UNKNOWN, State.UNKNOWN, Optional.empty()));
    }
  }

  public static String retention(String mode, int count, String unit) {
    return (mode + ", " + count + " " + (count == 1 ? unit.replaceFirst("(?i)s$", "") : unit))
        .toLowerCase(Locale.ROOT);
  }

  /** A sentence such as {@code versions are on; object lock is off}. */
  public String describe() {
    String locked =
        lock == State.ON
            ? defaultRetention
                .map(rule -> " (" + rule + ")")
                .orElse(", but without a default retention, so backups are not locked")
            : "";
    return "versions are " + word(versions) + "; object lock is " + word(lock) + locked;
  }

  private static String word(State state) {
    return state == State.UNKNOWN
        ? "not shown by the server"
        : state.name().toLowerCase(Locale.ROOT);
  }
}
