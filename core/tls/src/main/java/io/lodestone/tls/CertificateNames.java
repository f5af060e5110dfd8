package io.lodestone.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/** Finds the host names for which a certificate is valid. Stateless. */
public final class CertificateNames {
  private static final int DNS_NAME = 2;

  private CertificateNames() {}

  /** Whether {@code certificate} is valid for {@code host}, by its alternative names. */
  public static boolean include(X509Certificate certificate, String host) {
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .filter(name -> name.get(0).equals(DNS_NAME))
              .anyMatch(name -> matches(String.valueOf(name.get(1)), host));
    } catch (CertificateParsingException e) {
      // A name that cannot be read is not the one asked for.
      return false;
    }
  }

  /**
   * Whether {@code pattern} matches {@code host}. A pattern may begin with {@code *.}, which
   * matches one label.
   */
  private static boolean matches(String pattern, String host) {
    int dot = host.indexOf('.');
    return pattern.equalsIgnoreCase(host)
        || (pattern.startsWith("*.")
            && dot > 0
            && pattern.substring(1).equalsIgnoreCase(host.substring(dot)));
  }
}
