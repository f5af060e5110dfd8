package io.lodestone.client;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.RedactedAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member's client address. Immutable.
 *
 * @param host for a Unix socket, its file
 * @param port negative for a Unix socket
 * @param tls whether the member is spoken to over TLS
 */
public record Endpoint(String host, int port, boolean tls) {
  private static final int DEFAULT_PORT = 2379;
  private static final int HIGHEST_PORT = 65_535;
  private static final int NO_PORT = -1;
  private static final Pattern LOCAL = Pattern.compile("localhost|127\\..*|0\\.0\\.0\\.0|\\[::1?]");

  /**
   * As in etcd, the file is all that follows the scheme. {@code unix:2379} is a host and a port.
   */
  private static final Pattern SOCKET = Pattern.compile("unix(s?):(?![0-9]+$)(?://)?+([^\\x00]+)");

  /** A host name that resolvers accept, but {@link URI} does not; containers have such names. */
  private static final Pattern UNDERSCORED =
      Pattern.compile("([A-Za-z0-9.-]*_[A-Za-z0-9._-]*)(?::([0-9]{1,5}))?");

  /**
   * Reads {@code https://host:port}, {@code http://host:port} or {@code host:port}, the last two
   * without TLS; the port defaults to 2379. Also reads {@code unix://file} and {@code
   * unixs://file}.
   */
  public static Endpoint parse(String text) {
    Matcher socket = SOCKET.matcher(text.strip());
    if (socket.matches()) {
      return new Endpoint(socket.group(2), NO_PORT, !socket.group(1).isEmpty());
    }
    String url = text.contains("://") ? text.strip() : "http://" + text.strip();
    try {
      URI uri = new URI(url);
      boolean tls = "https".equalsIgnoreCase(uri.getScheme());
      boolean http = tls || "http".equalsIgnoreCase(uri.getScheme());
      Matcher named = UNDERSCORED.matcher(String.valueOf(uri.getRawAuthority()));
      boolean usual = !named.matches();
      String host = usual ? uri.getHost() : named.group(1);
      int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
      if (!usual && named.group(2) != null) {
        port = Integer.parseInt(named.group(2));
      }
      if (host == null || uri.getRawUserInfo() != null || !http || port > HIGHEST_PORT) {
        throw malformed(text);
      }
      return new Endpoint(host, port, tls);
    } catch (URISyntaxException e) {
      // The exception's message has the complete text, including passwords.
      throw malformed(text);
    }
  }

  /**
   * The same, but {@code host:port} is reached over TLS if there are any TLS options, as with
   * etcdctl.
   */
  public static Endpoint parse(String text, TlsOptions tls) {
    boolean secured = !text.contains("://") && !isSocket(text) && tls.hasSettings();
    return parse(secured ? "https://" + text : text);
  }

  /** Whether {@code text} names a Unix socket. */
  public static boolean isSocket(String text) {
    return SOCKET.matcher(text.strip()).matches();
  }

  /** Whether the host means the machine that uses this address, whichever that is. */
  public boolean isLocal() {
    return LOCAL.matcher(host).matches();
  }

  /** The file, if this is a Unix socket. */
  public Optional<Path> socket() {
    return port == NO_PORT ? Optional.of(Path.of(host)) : Optional.empty();
  }

  private static LodestoneException malformed(String text) {
    return new LodestoneException(
        "'" + RedactedAddresses.address(text) + "' is not the address of an etcd member",
        "write it as https://host:port, or as http://host:port if the cluster does not"
            + " use TLS");
  }

  /** Whether gRPC's own resolver accepts the host's name. */
  boolean hasUsualName() {
    return !host.contains("_") && !host.endsWith(HostLookup.DOMAIN);
  }

  /** Returns the name that the member's certificate must have; see {@link HostLookup}. */
  String certifiedName() {
    int end = host.lastIndexOf(HostLookup.AT);
    return end > 0 && host.endsWith(HostLookup.DOMAIN) ? host.substring(0, end) : host;
  }

  // The generated equals and hashCode take a command tens of milliseconds to link.
  @Override
  public boolean equals(Object other) {
    return other instanceof Endpoint endpoint
        && host.equals(endpoint.host)
        && port == endpoint.port
        && tls == endpoint.tls;
  }

  @Override
  public int hashCode() {
    return Objects.hash(host, port, tls);
  }

  @Override
  public String toString() {
    if (port == NO_PORT) {
      return (tls ? "unixs://" : "unix://") + host;
    }
    return (tls ? "https://" : "http://") + host + ":" + port;
  }
}
