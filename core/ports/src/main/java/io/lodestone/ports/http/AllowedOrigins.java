package io.lodestone.ports.http;

import java.util.Map;
import java.util.Set;

/**
 * Decides from which web pages a browser may call the server ({@code --cors}), and under which host
 * names ({@code --host-whitelist}). A {@code *} or an empty list allows any. Immutable.
 */
public record AllowedOrigins(Set<String> allowed, Set<String> hosts) {
  public static final AllowedOrigins ANY = new AllowedOrigins(Set.of("*"), Set.of("*"));

  private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

  public AllowedOrigins {
    allowed = Set.copyOf(allowed);
    hosts = Set.copyOf(hosts);
  }

  /** The headers that let a page of {@code origin}, "" for none, read the response. */
  Map<String, String> headersFor(String origin) {
    if (isAny(allowed)) {
      return headers("*");
    }
    return allowed.contains(origin) ? headers(origin) : Map.of();
  }

  private static Map<String, String> headers(String origin) {
    return Map.of(
        ALLOW_ORIGIN,
        origin,
        "Access-Control-Allow-Methods",
        "POST, GET, OPTIONS, PUT, DELETE",
        "Access-Control-Allow-Headers",
        "accept, content-type, authorization");
  }

  /** Whether requests to {@code host} are allowed, which is a Host header, perhaps with a port. */
  boolean allowsHost(String host) {
    return isAny(hosts) || hosts.contains(withoutPort(host));
  }

  private static String withoutPort(String host) {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
  }

  private static boolean isAny(Set<String> names) {
    return names.isEmpty() || names.contains("*");
  }
}
