package io.lodestone.settings;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** A range of IP addresses, such as {@code 10.0.0.0/8}. Names are never looked up. Immutable. */
@NullMarked
record IpNetwork(InetAddress address, int prefixBits) {
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern IPV6 = Pattern.compile("\\[?([0-9a-f.]*:[0-9a-f:.]*)]?");
  private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

  /** Parses a network or a single address, in lower case. Empty for any other text. */
  static Optional<IpNetwork> parse(String text) {
    Matcher parts = NETWORK.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    Optional<Integer> length = Optional.ofNullable(parts.group(2)).map(Integer::valueOf);
    return literal(parts.group(1))
        .map(address -> new IpNetwork(address, length.orElse(bits(address))))
        .filter(network -> network.prefixBits <= bits(network.address));
  }

  /** Whether the host, in lower case, is written as an address of this network. */
  boolean contains(String host) {
    return literal(host)
        .filter(other -> bits(other) == bits(address) && prefix(other).equals(prefix(address)))
        .isPresent();
  }

  private BigInteger prefix(InetAddress of) {
    return new BigInteger(1, of.getAddress()).shiftRight(bits(of) - prefixBits);
  }

  private static int bits(InetAddress address) {
    return address.getAddress().length * Byte.SIZE;
  }

  private static Optional<InetAddress> literal(String text) {
    Matcher ipv6 = IPV6.matcher(text);
    if (!ipv6.matches() && !IPV4.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      // In brackets, the JDK takes only an IPv6 address, and never a name.
      return Optional.of(
          InetAddress.getAllByName(ipv6.matches() ? "[" + ipv6.group(1) + "]" : text)[0]);
    } catch (UnknownHostException e) {
      return Optional.empty(); // It only looks like an address.
    }
  }
}
