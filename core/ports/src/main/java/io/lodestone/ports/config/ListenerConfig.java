package io.lodestone.ports.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of a server's ports for clients. Immutable.
 *
 * @param httpUrls where HTTP is served; {@code clientUrls} then speak gRPC only. If empty, {@code
 *     clientUrls} serve both
 * @param selfSignedDir where a generated certificate is stored
 * @param gateway whether the gRPC methods are also offered as JSON
 */
public record ListenerConfig(
    List<URI> clientUrls,
    List<URI> httpUrls,
    List<URI> metricsUrls,
    TlsConfig clientTls,
    Path selfSignedDir,
    RequestLimits limits,
    List<String> cors,
    List<String> hostWhitelist,
    boolean gateway) {
  public ListenerConfig {
    clientUrls = List.copyOf(clientUrls);
    httpUrls = List.copyOf(httpUrls);
    metricsUrls = List.copyOf(metricsUrls);
    cors = List.copyOf(cors);
    hostWhitelist = List.copyOf(hostWhitelist);
  }

  /** Whether every port that serves keys turns away a client without a trusted certificate. */
  public boolean demandsCertificates() {
    return (clientTls.clientAuth() || clientTls.trustedCa().isPresent())
        && Stream.concat(clientUrls.stream(), httpUrls.stream())
            .allMatch(url -> List.of("https", "unixs").contains(url.getScheme()));
  }
}
