package io.lodestone.repository.notes;

import io.lodestone.repository.format.ThisHost;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster as a settings file or a command line describes it. Immutable.
 *
 * @param name empty if the command used no settings
 * @param host the machine that uses the endpoints, which tells loopback addresses apart
 * @param endpoints client URLs; empty if only the name is known
 */
@NullMarked
public record ConfiguredCluster(Optional<String> name, String host, List<String> endpoints) {
  private static final Pattern SCHEME = Pattern.compile("^https?://");
  private static final Pattern THIS_HOST =
      Pattern.compile("^(localhost|0\\.0\\.0\\.0|\\[::1?\\]):");
  private static final Pattern LOCAL = Pattern.compile("unixs?:.*|127\\..*");

  public ConfiguredCluster {
    Objects.requireNonNull(host);
    endpoints = endpoints.stream().sorted().toList();
  }

  /** Describes a cluster that this machine reaches at endpoints which print as URLs. */
  public static ConfiguredCluster here(Optional<String> name, List<?> endpoints) {
    return new ConfiguredCluster(
        name, ThisHost.name(), endpoints.stream().map(String::valueOf).toList());
  }

  /** Whether both have an endpoint in common, and their names do not conflict. */
  public boolean matches(ConfiguredCluster other) {
    return (endpoints.isEmpty() || other.endpoints.isEmpty())
        ? hasNameOf(other)
        : sharesEndpointWith(other) && !hasOtherNameThan(other);
  }

  boolean hasNameOf(ConfiguredCluster other) {
    return name.isPresent() && name.equals(other.name);
  }

  boolean hasOtherNameThan(ConfiguredCluster other) {
    return name.isPresent() && other.name.isPresent() && !name.equals(other.name);
  }

  public boolean sharesEndpointWith(ConfiguredCluster other) {
    return !Collections.disjoint(addresses(), other.addresses());
  }

  private List<String> addresses() {
    return endpoints.stream()
        .map(url -> SCHEME.matcher(url.toLowerCase(Locale.ROOT)).replaceFirst(""))
        .map(address -> THIS_HOST.matcher(address).replaceFirst("127.0.0.1:"))
        .map(address -> LOCAL.matcher(address).matches() ? address + " on " + host : address)
        .toList();
  }

  /** For example {@code cluster shop (10.0.0.1:2379)}. */
  public String describe() {
    return name.map(known -> "cluster " + known).orElse("an unnamed cluster")
        + (endpoints.isEmpty() ? "" : " (" + String.join(", ", addresses()) + ")");
  }
}
