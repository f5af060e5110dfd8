package io.lodestone.proxy.upstream;

import java.time.Duration;

/**
 * How the proxy keeps its connections to members. Immutable.
 *
 * @param keepaliveTime silence after which a member is pinged; gRPC takes 10 s for anything less
 * @param maxResponseBytes the largest response that is accepted
 */
public record DialSettings(
    Duration keepaliveTime, Duration keepaliveTimeout, int maxResponseBytes) {
  public static final DialSettings DEFAULT =
      new DialSettings(Duration.ofSeconds(10), Duration.ofSeconds(10), Integer.MAX_VALUE);
}
