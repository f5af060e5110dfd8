package io.lodestone.peer;

import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS settings for connections between members. Immutable.
 *
 * @param clientCertificates whether members that connect must show a certificate as well
 */
public record PeerTlsSettings(SSLContext context, boolean clientCertificates) {

  public static PeerTlsSettings of(
      X509ExtendedKeyManager keys, X509ExtendedTrustManager trust, boolean clientCertificates) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      return new PeerTlsSettings(context, clientCertificates);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }
}
