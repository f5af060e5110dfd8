package io.lodestone.restore.machine.platform;

import io.lodestone.restore.machine.docker.engine.DockerHostLookup;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes a cluster's members among those of a machine, also while they are down. Immutable.
 *
 * @param addresses each as {@code host:port}
 */
public record ClusterAddresses(Set<String> addresses) {
  /** Takes client and peer URLs, with or without their schemes. */
  public static ClusterAddresses of(Collection<String> urls) {
    // All containers may advertise localhost or "etcd", so only a container's own name identifies
    // it.
    boolean namesContainer =
        urls.stream().anyMatch(url -> url.contains(DockerHostLookup.SUFFIX + ":"));
    return new ClusterAddresses(
        urls.stream()
            .map(ClusterAddresses::address)
            .filter(address -> !namesContainer || address.contains(".") || address.startsWith("["))
            .collect(Collectors.toUnmodifiableSet()));
  }

  ClusterAddresses withoutLoopback() {
    return of(addresses.stream().filter(address -> !address.startsWith("localhost:")).toList());
  }

  /** Returns the cluster that a member's settings would found. */
  public static ClusterAddresses initialOf(MemberDescription member) {
    return of(
        member.settings().list("initial-cluster").stream()
            .map(entry -> entry.substring(entry.indexOf('=') + 1))
            .toList());
  }

  private static String address(String url) {
    return url.strip()
        .toLowerCase(Locale.ROOT)
        .replaceAll("^\\w+://|/$", "")
        .replaceFirst("^(127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1?]):", "localhost:");
  }

  private static Stream<String> addressesOf(MemberDescription member) {
    return Stream.of(
            member.installation().peerUrls(),
            member.installation().clientUrls(),
            member.settings().list("advertise-client-urls"),
            member.settings().list("listen-client-urls"))
        .flatMap(List::stream)
        .map(ClusterAddresses::address);
  }

  public boolean includes(MemberDescription member) {
    return addressesOf(member).anyMatch(addresses::contains);
  }

  /** Clusters that share machines differ in their ports, which outlast a change of address. */
  public boolean sharesPortWith(MemberDescription member) {
    return addressesOf(member)
        .map(own -> own.replaceFirst(".*:", ":"))
        .anyMatch(port -> addresses.stream().anyMatch(address -> address.endsWith(port)));
  }
}
