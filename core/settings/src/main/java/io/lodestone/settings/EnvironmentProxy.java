package io.lodestone.settings;

import java.net.InetSocketAddress;
import java.net.URI;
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
      Pattern.compile("(?i)(?:http://)?(?:.*@)?(\\[[0-9a-f:]+]|[\\w.-]+)(?::([0-9]{1,5}))?/?");

  /**
   * The proxy for a URL; empty if there is none, or if the host is exempt.
   *
   * @throws InvalidConfigException if the variable is not a proxy's address
   */
  public Optional<InetSocketAddress> find(URI uri) {
    String name = uri.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    if (variable(name).isEmpty() || isExempt(uri.getHost().toLowerCase(Locale.ROOT))) {
      return Optional.empty();
    }
    Matcher address = ADDRESS.matcher(variable(name));
    int port =
        address.matches()
            ? Integer.parseInt(Objects.requireNonNullElse(address.group(2), "80"))
            : 0;
    if (port < 1 || port > 65_535) {
      // The value may hold a password.
      throw new InvalidConfigException(
          name + " is not of the form http://host:port", "correct it, or add the host to NO_PROXY");
    }
    return Optional.of(InetSocketAddress.createUnresolved(address.group(1), port));
  }

  private boolean isExempt(String host) {
    return Stream.of(variable("NO_PROXY").toLowerCase(Locale.ROOT).split(",", -1))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
        .anyMatch(entry -> entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
  }

  private String variable(String name) {
    return Optional.ofNullable(environment.apply(name.toLowerCase(Locale.ROOT)))
        .or(() -> Optional.ofNullable(environment.apply(name)))
        .orElse("")
        .strip();
  }
}
