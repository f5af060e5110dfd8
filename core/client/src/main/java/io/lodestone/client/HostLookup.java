package io.lodestone.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.NullMarked;

/**
 * Resolves host names that DNS does not know, such as those of containers. They end in {@code
 * .alt}, which is reserved for that. {@code NAME.at.HOST.alt} is {@code HOST.alt} with a
 * certificate for {@code NAME}. The service loader finds the implementations, which are
 * thread-safe.
 */
@NullMarked
public interface HostLookup {
  String DOMAIN = ".alt";

  /** Follows the name in the certificate. */
  String AT = ".at.";

  /** Returns the host's present addresses; none if this lookup is for other names. */
  List<InetAddress> find(String host) throws UnknownHostException;

  /** Returns at least one address of any endpoint's host. Blocks. */
  static List<InetAddress> addresses(String host) throws UnknownHostException {
    if (host.endsWith(DOMAIN)) {
      String name = host.contains(AT) ? host.substring(host.lastIndexOf(AT) + AT.length()) : host;
      for (HostLookup lookup :
          ServiceLoader.load(HostLookup.class, HostLookup.class.getClassLoader())) {
        List<InetAddress> found = lookup.find(name);
        if (!found.isEmpty()) {
          return found;
        }
      }
    }
    return List.of(InetAddress.getAllByName(host));
  }
}
