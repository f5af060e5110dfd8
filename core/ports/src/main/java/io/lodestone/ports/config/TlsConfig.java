package io.lodestone.ports.config;

import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The TLS settings of a server, either for its clients or for the other members. The other side
 * below means those clients or members. Immutable.
 *
 * @param certificate PEM file with the server's certificate and its chain; empty without TLS or if
 *     the certificate is generated
 * @param key PEM file with the private key
 * @param trustedCa PEM file with the authorities that may sign the other side's certificates
 * @param clientAuth whether the other side must show a certificate that {@code trustedCa} has
 *     signed
 * @param revoked file with a list of revoked certificates (CRL), in PEM or DER
 * @param allowedNames SAN host names, one of which the other side's certificate must have; empty
 *     for any
 * @param allowedCommonNames the same for the common name of the certificate
 * @param automatic whether the server generates its certificate, valid for {@code validityYears}
 */
public record TlsConfig(
    Optional<Path> certificate,
    Optional<Path> key,
    Optional<Path> trustedCa,
    boolean clientAuth,
    Optional<Path> revoked,
    List<String> allowedNames,
    List<String> allowedCommonNames,
    boolean automatic,
    int validityYears,
    List<String> cipherSuites,
    String minVersion,
    Optional<String> maxVersion) {
  /** No TLS. */
  public static final TlsConfig NONE =
      new TlsConfig(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          List.of(),
          List.of(),
          false,
          1,
          List.of(),
          "TLSv1.2",
          Optional.empty());

  public TlsConfig {
    allowedNames = List.copyOf(allowedNames);
    allowedCommonNames = List.copyOf(allowedCommonNames);
    cipherSuites = List.copyOf(cipherSuites);
  }

  public boolean enabled() {
    return automatic || certificate.isPresent();
  }

  /** The JDK's name for a TLS version as etcd's flag {@code flagName} takes it. */
  public static String version(String text, String flagName) {
    if (!text.equals("TLS1.2") && !text.equals("TLS1.3")) {
      throw new InvalidConfigException(
          "unexpected TLS version \"" + text + "\" (must be one of: TLS1.2, TLS1.3)",
          "change --" + flagName);
    }
    return text.replace("TLS", "TLSv");
  }
}
