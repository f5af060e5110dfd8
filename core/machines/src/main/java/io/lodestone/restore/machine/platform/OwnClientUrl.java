package io.lodestone.restore.machine.platform;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the advertised client URL that leads to the member itself, and not to a shared Service.
 */
@NullMarked
final class OwnClientUrl {
  private static final String ETCD_DEFAULT = "http://localhost:2379";

  private OwnClientUrl() {}

  /**
   * Returns the first URL at the host of a peer URL, which is never shared; or else the first URL.
   */
  static String among(List<String> clientUrls, List<String> peerUrls) {
    List<String> ownHosts = peerUrls.stream().map(OwnClientUrl::host).toList();
    String first = clientUrls.stream().findFirst().orElse(ETCD_DEFAULT);
    boolean local = first.startsWith("unix") || host(first).matches("localhost|127\\..*|\\[::1]");
    return local
        ? first
        : clientUrls.stream()
            .filter(url -> url.startsWith("https") == first.startsWith("https"))
            .filter(url -> ownHosts.contains(host(url)))
            .findFirst()
            .orElse(first);
  }

  private static String host(String url) {
    return url.replaceFirst("^\\w+://(.*):[0-9]+/?$", "$1");
  }
}
