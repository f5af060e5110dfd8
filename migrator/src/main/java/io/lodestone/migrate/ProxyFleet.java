package io.lodestone.migrate;

import io.lodestone.client.ClientOptions;

/**
 * The proxies through which all clients reach the cluster. They hold writes during a cutover, and
 * are then switched to the other side, so clients see no error and need no change. Immutable; the
 * string form has no token.
 *
 * @param proxies their addresses and TLS settings
 */
public record ProxyFleet(ClientOptions proxies, String adminToken) {

  @Override
  public String toString() {
    return "proxies " + proxies.endpoints();
  }
}
