package io.lodestone.ports.tls;

import io.lodestone.tls.CertificateNames;
import io.lodestone.tls.ReloadedFiles;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies certificates of clients. A certificate must be signed by a trusted authority and must
 * not be revoked. If certain host names are required, the certificate must contain one of them.
 * Thread-safe.
 */
final class ClientTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager authorities;
  private final Optional<ReloadedFiles<X509CRL>> revoked;
  private final List<String> allowedNames;
  private final List<String> allowedCommonNames;

  ClientTrust(
      X509ExtendedTrustManager authorities,
      Optional<ReloadedFiles<X509CRL>> revoked,
      List<String> allowedNames,
      List<String> allowedCommonNames) {
    this.authorities = authorities;
    this.revoked = revoked;
    this.allowedNames = List.copyOf(allowedNames);
    this.allowedCommonNames = List.copyOf(allowedCommonNames);
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    if (revoked.isPresent()) {
      checkAgainst(revoked.get(), chain);
    }
    if (!allowedNames.isEmpty()
        && allowedNames.stream().noneMatch(name -> CertificateNames.include(chain[0], name))) {
      throw new CertificateException("the client's certificate matches none of " + allowedNames);
    }
    if (!allowedCommonNames.isEmpty() && !allowedCommonNames.contains(commonName(chain[0]))) {
      throw new CertificateException(
          "the common name of the client's certificate is not one of " + allowedCommonNames);
    }
  }

  /**
   * Checks against the last list that could be read. So a list that was emptied by mistake locks
   * nobody out.
   */
  private static void checkAgainst(ReloadedFiles<X509CRL> revoked, X509Certificate[] chain)
      throws CertificateException {
    X509CRL list = revoked.lastUsable();
    for (X509Certificate certificate : chain) {
      if (list.getRevokedCertificate(certificate.getSerialNumber()) != null) {
        throw new CertificateException(
            "certificate " + certificate.getSerialNumber().toString(16) + " is revoked");
      }
    }
  }

  /** The common name of a certificate; empty if there is none. */
  private static String commonName(X509Certificate certificate) {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(rdn -> rdn.getType().equalsIgnoreCase("CN"))
              .map(rdn -> String.valueOf(rdn.getValue()))
              .findFirst()
              .orElse("");
    } catch (InvalidNameException e) {
      // A name that cannot be read is not the one asked for.
      return "";
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    authorities.checkClientTrusted(chain, type, engine);
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.checkClientTrusted(chain, type, socket);
    check(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.checkClientTrusted(chain, type);
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    authorities.checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
