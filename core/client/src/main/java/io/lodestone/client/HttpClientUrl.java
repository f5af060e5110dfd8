package io.lodestone.client;

import io.lodestone.settings.MemberUrls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;

/**
 * Makes URLs of members acceptable to {@link java.net.http.HttpClient}. It refuses hosts with an
 * underscore in their names, as containers have them ({@code project_etcd_1}), since {@link URI}
 * does not recognize them. Nor can it resolve those of a {@link HostLookup}. Stateless.
 */
public final class HttpClientUrl {
  private HttpClientUrl() {}

  /**
   * Returns {@code url}, which has no path, with the host's address in place of a name that would
   * be refused. Looks the address up, and blocks meanwhile.
   */
  public static URI of(URI url) throws IOException {
    if (url.getHost() != null && !url.getHost().endsWith(HostLookup.DOMAIN)) {
      return url;
    }
    InetSocketAddress named = MemberUrls.address(url);
    String address = HostLookup.addresses(named.getHostString()).get(0).getHostAddress();
    try {
      return new URI(url.getScheme(), null, address, named.getPort(), null, null, null);
    } catch (URISyntaxException e) {
      throw new IOException(url + " has the unusable address " + address, e);
    }
  }
}
