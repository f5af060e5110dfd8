package io.lodestone.cli.hint;

import io.lodestone.client.ClientRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of the client; see {@link Hints}. */
@NullMarked
final class ClientRemedies {
  private ClientRemedies() {}

  static String text(ClientRemedy remedy) {
    return switch (remedy) {
      case NAME_ENDPOINTS -> "pass them with --endpoints";
      case PROXY_ADDRESS -> "that is the proxy's --listen-addr";
      case PROXY_ADMIN_TOKEN -> "the proxy reads its token from --admin-token-file";
      case FORCE_PROXY_SWITCH -> "--to-endpoints sets the cluster, and --force switches anyway";
      case FORCE_PROMOTION -> "--force does that";
      case PROXY_STATUS -> "'lodestone proxy status' shows it";
    };
  }
}
