package io.lodestone.api;

import java.security.Security;

/**
 * Makes the JDK and gRPC cache the addresses of host names for only a second. By default, they
 * cache them for half a minute. If a member moved to another address, as a pod of Kubernetes does,
 * clients would not find it for that long.
 */
public final class DnsCacheSettings {
  /** How long an address is cached, in seconds; also how long a name without an address is. */
  private static final String KEPT = "1";

  private static final String POSITIVE = "networkaddress.cache.ttl";
  private static final String NEGATIVE = "networkaddress.cache.negative.ttl";

  private DnsCacheSettings() {}

  /**
   * Applies the settings to the process. To be called by a main method, before the first name is
   * resolved.
   */
  public static void keepShortly() {
    Security.setProperty(POSITIVE, KEPT);
    Security.setProperty(NEGATIVE, KEPT);
    // The property that gRPC reads.
    System.setProperty(POSITIVE, KEPT);
  }
}
