package io.lodestone.tls;

import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Makes the JDK's TLS contexts. Stateless. */
public final class TlsContexts {
  private TlsContexts() {}

  /**
   * Makes a context with the JDK's protocols and cipher suites.
   *
   * @param keys our own certificate, if we have one
   * @param trust decides on the other side's certificate
   */
  public static SSLContext of(Optional<KeyManager> keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.stream().toArray(KeyManager[]::new), new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }
}
