package io.lodestone.settings;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses an address to listen on, in options and settings files: {@code 127.0.0.1:9379}, {@code
 * [::1]:9379}, or {@code :9379} and {@code 9379} for all addresses. The address may follow {@code
 * http://}. Stateless.
 */
public final class ListenAddress {
  private static final Pattern ADDRESS =
      Pattern.compile("(?:http://)?(?:([^:/\\[\\]]*|\\[[0-9a-fA-F:.%]+]):)?([0-9]{1,5})/?");
  private static final int HIGHEST_PORT = 65_535;

  private ListenAddress() {}

  /** Parses an address. Anything else is refused with a hint. */
  public static InetSocketAddress parse(String text) {
    Matcher match = ADDRESS.matcher(Blanks.plain(text));
    if (!match.matches() || Integer.parseInt(match.group(2)) > HIGHEST_PORT) {
      throw new InvalidConfigException(
          "'" + text + "' is not an address to listen on",
          "write host:port, such as 127.0.0.1:9379");
    }
    int port = Integer.parseInt(match.group(2));
    String host = match.group(1) == null ? "" : match.group(1).replaceAll("^\\[|]$", "");
    return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
  }
}
