package io.lodestone.peer;

import io.lodestone.client.TlsOptions;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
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
    return of(new KeyManager[] {keys}, trust, clientCertificates);
  }

  private static PeerTlsSettings of(
      KeyManager[] keys, X509ExtendedTrustManager trust, boolean clientCertificates) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, new TrustManager[] {trust}, null);
      return new PeerTlsSettings(context, clientCertificates);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  /** The settings of a client that shows these files. A peer's certificate is always verified. */
  public static PeerTlsSettings ofClient(TlsOptions tls) {
    X509ExtendedTrustManager trust =
        tls.caFile().map(ReloadingTrustManager::new).orElseGet(ReloadingTrustManager::ofPlatform);
    KeyManager[] keys =
        tls.certificateFile().stream()
            .map(certificate -> new ReloadingKeyManager(certificate, tls.keyFile().orElseThrow()))
            .toArray(KeyManager[]::new);
    return of(keys, trust, false);
  }
}
