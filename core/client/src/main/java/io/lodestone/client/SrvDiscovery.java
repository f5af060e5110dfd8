package io.lodestone.client;

import com.google.common.base.Splitter;
import io.lodestone.api.LodestoneException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Finds a cluster's client URLs in the DNS records {@code _etcd-client-ssl._tcp} and {@code
 * _etcd-client._tcp} of a domain. Immutable.
 */
public final class SrvDiscovery {
  /** Asks the name servers of the system. */
  public static final SrvDiscovery SYSTEM = new SrvDiscovery("dns:");

  private final String nameServer;

  /**
   * Asks one name server.
   *
   * @param nameServer for example {@code dns://127.0.0.1:53}
   */
  public SrvDiscovery(String nameServer) {
    this.nameServer = nameServer;
  }

  /**
   * The URLs with TLS, then those without, each by priority. Fails if neither record can be read.
   *
   * @param serviceName tells several clusters of one domain apart; may be empty
   */
  public List<String> clientUrls(String domain, String serviceName) {
    String suffix = (serviceName.isEmpty() ? "" : "-" + serviceName) + "._tcp." + domain;
    List<String> urls = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String scheme : List.of("https", "http")) {
      String name = (scheme.equals("https") ? "_etcd-client-ssl" : "_etcd-client") + suffix;
      try {
        targets(name).forEach(target -> urls.add(scheme + "://" + target));
      } catch (NamingException e) {
        failures.add(name + ": " + e.getMessage());
      }
    }
    if (urls.isEmpty()) {
      throw new LodestoneException(
              "no members were found in SRV records: " + String.join("; ", failures),
              "check the domain, or list the members' endpoints")
          .remediedBy(ClientRemedy.NAME_ENDPOINTS);
    }
    return urls;
  }

  @SuppressWarnings({
    "JdkObsolete",
    "BanJNDI"
  }) // JNDI is the JDK's only DNS client; it reads texts here, no objects
  private List<String> targets(String name) throws NamingException {
    DirContext dns =
        new InitialDirContext(
            new Hashtable<>(
                Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    nameServer)));
    try {
      Attribute records = dns.getAttributes(name, new String[] {"SRV"}).get("SRV");
      if (records == null) {
        throw new NamingException("no SRV record");
      }
      // Each record is: priority, weight, port, host.
      return Collections.list(records.getAll()).stream()
          .map(record -> Splitter.on(' ').splitToList(record.toString()))
          .sorted(Comparator.comparingInt(record -> Integer.parseInt(record.get(0))))
          .map(record -> record.get(3).replaceFirst("\\.$", "") + ":" + record.get(2))
          .toList();
    } finally {
      dns.close();
    }
  }
}
