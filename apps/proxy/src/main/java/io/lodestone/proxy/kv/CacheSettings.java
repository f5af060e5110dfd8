package io.lodestone.proxy.kv;

import java.time.Duration;

/**
 * The bounds of the cache for serializable reads. Zero for either turns it off. Immutable.
 *
 * @param maxAge how long after its request a response may be used
 */
public record CacheSettings(long maxBytes, Duration maxAge) {
  public static final CacheSettings DEFAULT = new CacheSettings(16 << 20, Duration.ofSeconds(1));
  public static final CacheSettings OFF = new CacheSettings(0, Duration.ZERO);

  boolean isEnabled() {
    return maxBytes > 0 && !maxAge.isZero();
  }
}
