package io.lodestone.replica;

import io.lodestone.peer.PeerTlsSettings;
import io.lodestone.ports.tls.PeerCertificates;
import io.lodestone.server.config.StoreConfig;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The address at which a replica that is a Raft learner listens for the other members. Immutable.
 *
 * @param secured whether the address uses TLS
 * @param tls the replica's own certificate, and those that it trusts; if empty, plain HTTP only
 */
record PeerAddress(InetSocketAddress socket, boolean secured, Optional<PeerTlsSettings> tls) {

  /** Fails with a hint if the flags do not name exactly one listen address. */
  static PeerAddress of(StoreConfig config) throws IOException {
    if (config.peerUrls().size() != 1 || config.peerUrls().get(0).getHost() == null) {
      throw new InvalidConfigException(
          "a learner cannot listen at " + config.peerUrls(),
          "name one address with --listen-peer-urls: http://<address>:<port>, or https");
    }
    URI url = config.peerUrls().get(0);
    String host = url.getHost().replaceAll("[\\[\\]]", "");
    boolean secured = url.getScheme().equals("https");
    if (secured && !config.peerTls().enabled()) {
      throw new InvalidConfigException(
          "--listen-peer-urls is https, without a certificate to show",
          "give --peer-cert-file and --peer-key-file, or --peer-auto-tls");
    }
    return new PeerAddress(
        new InetSocketAddress(host, url.getPort()),
        secured,
        config.peerTls().enabled() ? Optional.of(tls(config, host)) : Optional.empty());
  }

  private static PeerTlsSettings tls(StoreConfig config, String host) throws IOException {
    PeerCertificates certificates =
        PeerCertificates.of(
            config.peerTls(), config.dataDir().resolve("fixtures").resolve("peer"), List.of(host));
    return PeerTlsSettings.of(
        certificates.keys(),
        certificates.trust(),
        config.peerTls().clientAuth() || config.peerTls().trustedCa().isPresent());
  }

  /** The TLS settings of the port; empty for plain HTTP. */
  Optional<PeerTlsSettings> ofPort() {
    return secured ? tls : Optional.empty();
  }
}
