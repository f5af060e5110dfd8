package io.lodestone.settings;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, which the JDK ignores.
 *
 * @param environment gives a variable's value, null if it is not set
 */
public record EnvironmentProxy(UnaryOperator<String> environment) {
  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:https?://)?(?:(.*)@)?(\\[[0-9a-f:]+]|[\\w.-]+)(?::([0-9]{1,5}))?/?");

  /**
   * The proxy for a URL; empty if there is none, or if the host is exempt.
   *
   * @throws InvalidConfigException if the variable is not a proxy's address, or has a password that
   *     is meant for TLS
   */
  public Optional<HttpProxy> find(URI uri) {
    if (exemptHosts(List.of(uri)).stream().anyMatch(host(uri)::matches)) {
      return Optional.empty();
    }
    Optional<HttpProxy> proxy = forScheme(uri.getScheme());
    if (asksForTls(uri.getScheme()) && proxy.flatMap(HttpProxy::login).isPresent()) {
      throw new InvalidConfigException(
          variableName(uri.getScheme())
              + " begins with https://, but its password would be sent without TLS",
          "write http:// if the proxy takes plain connections, or add the host to NO_PROXY");
    }
    return proxy;
  }

  /**
   * Whether the proxy's own address begins with {@code https://}. No client uses TLS to a proxy.
   */
  public boolean asksForTls(String scheme) {
    return variable(variableName(scheme)).toLowerCase(Locale.ROOT).startsWith("https://");
  }

  private static String variableName(String scheme) {
    return scheme.toUpperCase(Locale.ROOT) + "_PROXY";
  }

  /** The proxy for any host but the {@link #exemptHosts}, even if it {@link #asksForTls}. */
  public Optional<HttpProxy> forScheme(String scheme) {
    String name = variableName(scheme);
    if (variable(name).isEmpty()) {
      return Optional.empty();
    }
    Matcher address = ADDRESS.matcher(variable(name));
    int port =
        address.matches()
            ? Integer.parseInt(Objects.requireNonNullElse(address.group(3), "80"))
            : 0;
    if (port < 1 || port > 65_535) {
      // The value may hold a password.
      throw new InvalidConfigException(
          name + " is not of the form http://host:port", "correct it, or add the host to NO_PROXY");
    }
    return Optional.of(
        new HttpProxy(
            InetSocketAddress.createUnresolved(address.group(2), port),
            Optional.ofNullable(address.group(1)).map(EnvironmentProxy::login)));
  }

  private static HttpProxy.Login login(String userInfo) {
    String[] parts = userInfo.split(":", 2);
    return new HttpProxy.Login(decode(parts[0]), parts.length > 1 ? decode(parts[1]) : "");
  }

  /** A plus sign stays, and so does a percent sign that begins no escape. */
  private static String decode(String text) {
    return URLDecoder.decode(
        text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /**
   * Regular expressions for the hosts in {@code NO_PROXY} and their subdomains, in lower case.
   *
   * @param servers those that may be contacted; they are added if their address is in a network of
   *     {@code NO_PROXY}
   */
  public List<String> exemptHosts(List<URI> servers) {
    List<String> entries =
        Stream.of(variable("NO_PROXY").toLowerCase(Locale.ROOT).split(",", -1))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .toList();
    List<IpNetwork> networks =
        entries.stream().map(IpNetwork::parse).flatMap(Optional::stream).toList();
    Stream<String> addresses =
        servers.stream()
            .map(EnvironmentProxy::host)
            .filter(host -> networks.stream().anyMatch(network -> network.contains(host)))
            // Some clients leave out the brackets of an IPv6 address.
            .flatMap(host -> Stream.of(host, host.replaceAll("[\\[\\]]", "")));
    return Stream.concat(entries.stream(), addresses)
        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
        .map(entry -> "(.*\\.)?" + entry.replaceAll("[^\\w*]", "\\\\$0").replace("*", ".*"))
        .toList();
  }

  /** The host in lower case. URI does not recognize one with an underscore, as containers have. */
  public static String host(URI uri) {
    return Objects.requireNonNullElse(
            uri.getHost(), uri.getAuthority().replaceFirst(":[0-9]*$", ""))
        .toLowerCase(Locale.ROOT);
  }

  private String variable(String name) {
    return Optional.ofNullable(environment.apply(name.toLowerCase(Locale.ROOT)))
        .or(() -> Optional.ofNullable(environment.apply(name)))
        .orElse("")
        .strip();
  }
}
