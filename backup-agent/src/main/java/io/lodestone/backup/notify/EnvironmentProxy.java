package io.lodestone.backup.notify;

import com.google.common.base.Splitter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, which the JDK ignores. */
record EnvironmentProxy(Map<String, String> environment) {
  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:http://)?(?:.*@)?(\\[[0-9a-f:]+]|[\\w.-]+)(?::([0-9]{1,5}))?/?");

  /** The proxy for a URL; empty if there is none, or if the host is exempt. */
  Optional<InetSocketAddress> find(URI uri) throws DeliveryException {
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
      throw new DeliveryException(
          uri.getHost()
              + " cannot be reached, and "
              + name
              + " is not of the form http://host:port");
    }
    return Optional.of(InetSocketAddress.createUnresolved(address.group(1), port));
  }

  private boolean isExempt(String host) {
    return Splitter.on(',')
        .trimResults()
        .omitEmptyStrings()
        .splitToStream(variable("NO_PROXY").toLowerCase(Locale.ROOT))
        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
        .anyMatch(entry -> entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
  }

  private String variable(String name) {
    return environment
        .getOrDefault(name.toLowerCase(Locale.ROOT), environment.getOrDefault(name, ""))
        .strip();
  }
}
