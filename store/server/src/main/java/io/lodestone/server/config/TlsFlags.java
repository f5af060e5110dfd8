package io.lodestone.server.config;

import io.lodestone.ports.config.TlsConfig;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Reads the TLS settings of a store from etcd's flags. */
@NullMarked
final class TlsFlags {
  private TlsFlags() {}

  static TlsConfig ofClients(FlagValues values) {
    return new TlsConfig(
        file(values, Flags.CERT_FILE),
        file(values, Flags.KEY_FILE),
        file(values, Flags.TRUSTED_CA_FILE),
        values.on(Flags.CLIENT_CERT_AUTH),
        file(values, Flags.CLIENT_CRL_FILE),
        values.list(Flags.CLIENT_CERT_ALLOWED_HOSTNAME),
        List.of(),
        values.on(Flags.AUTO_TLS),
        years(values),
        values.list(Flags.CIPHER_SUITES),
        version(values, Flags.TLS_MIN_VERSION).orElse("TLSv1.2"),
        version(values, Flags.TLS_MAX_VERSION));
  }

  static TlsConfig ofPeers(FlagValues values) {
    return new TlsConfig(
        file(values, Flags.PEER_CERT_FILE),
        file(values, Flags.PEER_KEY_FILE),
        file(values, Flags.PEER_TRUSTED_CA_FILE),
        values.on(Flags.PEER_CLIENT_CERT_AUTH),
        file(values, Flags.PEER_CRL_FILE),
        values.list(Flags.PEER_CERT_ALLOWED_HOSTNAME),
        values.list(Flags.PEER_CERT_ALLOWED_CN),
        values.on(Flags.PEER_AUTO_TLS),
        years(values),
        values.list(Flags.CIPHER_SUITES),
        version(values, Flags.TLS_MIN_VERSION).orElse("TLSv1.2"),
        version(values, Flags.TLS_MAX_VERSION));
  }

  private static Optional<Path> file(FlagValues values, Flag flag) {
    return values.optional(flag).map(FilePaths::parse);
  }

  private static int years(FlagValues values) {
    long years = values.number(Flags.SELF_SIGNED_CERT_VALIDITY);
    if (years <= 0 || years > 100) {
      throw new InvalidConfigException(
          "--self-signed-cert-validity is " + years + " years", "use 1 to 100");
    }
    return (int) years;
  }

  /** The JDK's name for the TLS version in {@code flag}. */
  private static Optional<String> version(FlagValues values, Flag flag) {
    return values.optional(flag).map(text -> TlsConfig.version(text, flag.name()));
  }
}
