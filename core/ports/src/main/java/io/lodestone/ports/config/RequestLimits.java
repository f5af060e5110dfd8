package io.lodestone.ports.config;

import java.time.Duration;

/**
 * The limits for requests and connections of clients. Immutable.
 *
 * @param quotaBytes maximum size of the store; 0 for 2 GiB, negative for no limit
 * @param keepaliveInterval time between two pings to a client; zero for no pings
 * @param keepaliveTimeout how long to wait for the answer to a ping; zero for no limit
 */
public record RequestLimits(
    long quotaBytes,
    int maxTxnOps,
    int maxRequestBytes,
    int maxConcurrentStreams,
    Duration keepaliveMinTime,
    Duration keepaliveInterval,
    Duration keepaliveTimeout) {
  private static final int OVERHEAD_BYTES = 512 << 10;

  /** Maximum size of one message. It includes what surrounds a request of the largest size. */
  public int maxMessageBytes() {
    return (int) Math.min(Integer.MAX_VALUE, (long) maxRequestBytes + OVERHEAD_BYTES);
  }
}
