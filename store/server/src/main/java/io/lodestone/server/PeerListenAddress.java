package io.lodestone.server;

import io.lodestone.api.LodestoneException;
import io.lodestone.ports.tls.PeerCertificates;
import io.lodestone.ports.transport.ListenUrl;
import io.lodestone.raft.PeerTls;
import io.lodestone.server.config.StoreConfig;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The address and the TLS settings with which this member listens for other members. Immutable.
 *
 * @param host the host in {@code --listen-peer-urls}; {@code 127.0.0.1} if that is {@code
 *     localhost}
 */
record PeerListenAddress(String host, int port, Optional<PeerTls> tls) {
  /**
   * Reads the address from the flags. Fails with a hint if they ask for something that members of
   * this store cannot do.
   */
  static PeerListenAddress of(StoreConfig config) throws IOException {
    if (config.peerUrls().size() != 1) {
      throw new LodestoneException(
          "--listen-peer-urls names " + config.peerUrls(),
          "only one peer listen address is supported: specify one, or 0.0.0.0 for all"
              + " interfaces");
    }
    URI url = config.peerUrls().get(0);
    if (url.getHost() == null) {
      throw new LodestoneException(
          "cannot listen for peers at " + url, "use http://<address>:<port>, or https");
    }
    String host = url.getHost().replaceAll("[\\[\\]]", "");
    return new PeerListenAddress(
        host.equals("localhost") ? "127.0.0.1" : host,
        url.getPort(),
        url.getScheme().equals("https") ? Optional.of(tls(config, host)) : Optional.empty());
  }

  /** Fails with a hint if this member could not listen there. */
  void requireFree() {
    new ListenUrl(tls.isPresent(), host, port, Optional.empty()).requireFree();
  }

  private static PeerTls tls(StoreConfig config, String host) throws IOException {
    if (!config.peerTls().enabled()) {
      throw new LodestoneException(
          "--listen-peer-urls uses https, but there is no peer certificate",
          "pass --peer-cert-file and --peer-key-file, or --peer-auto-tls");
    }
    PeerCertificates certificates =
        PeerCertificates.of(
            config.peerTls(), config.dataDir().resolve("fixtures").resolve("peer"), List.of(host));
    return new PeerTls(
        certificates.keys(),
        certificates.trust(),
        config.peerTls().clientAuth() || config.peerTls().trustedCa().isPresent());
  }
}
