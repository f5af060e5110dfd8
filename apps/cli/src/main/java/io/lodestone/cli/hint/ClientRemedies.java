package io.lodestone.cli.hint;

import io.lodestone.client.ClientRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags and commands for the remedies of the client; see {@link Hints}. */
@NullMarked
final class ClientRemedies {
  private ClientRemedies() {}

  static String text(ClientRemedy remedy) {
    return switch (remedy) {
      case NAME_ENDPOINTS -> "--endpoints";
      case NAME_CA -> "--cacert";
      case SKIP_VERIFICATION -> "--insecure-skip-tls-verify";
      case NAME_SERVER -> "--tls-server-name";
      case CLIENT_CERTIFICATE -> "--cert and --key";
      case LOGIN -> "--user and --password-file";
      case PASSWORD -> "--password-file, or set LODESTONE_PASSWORD";
      case DESTINATION_LOGIN -> "--to-user and --to-password-file";
      case PROXY_ADDRESS -> "that of 'lodestone proxy --listen-addr'";
      case PROXY_ADMIN_TOKEN -> "--admin-token-file";
      case FORCE_PROXY_SWITCH -> "--force";
      case FORCE_PROMOTION -> "--force";
      case PROXY_STATUS -> "lodestone proxy status";
    };
  }
}
