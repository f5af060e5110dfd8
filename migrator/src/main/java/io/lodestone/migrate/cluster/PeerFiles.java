package io.lodestone.migrate.cluster;

import io.lodestone.client.TlsOptions;
import io.lodestone.migrate.MigrationOptions;
import java.util.List;
import java.util.stream.Stream;

/** The TLS files to try at each side's peer ports, the likeliest first. Stateless. */
public final class PeerFiles {
  private PeerFiles() {}

  public static List<TlsOptions> ofSource(MigrationOptions options) {
    return Stream.concat(Stream.of(options.source().tls()), options.peerTls().stream()).toList();
  }

  public static List<TlsOptions> ofDestination(MigrationOptions options) {
    return Stream.concat(options.peerTls().stream(), Stream.of(options.destination().tls()))
        .toList();
  }
}
