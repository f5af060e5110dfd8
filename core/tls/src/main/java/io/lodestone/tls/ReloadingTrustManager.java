package io.lodestone.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies certificates with the authorities in a file. Each TLS handshake uses the current content
 * of the file. Servers may have an underscore in their host names, as containers do ({@code
 * project_etcd_1}); the JDK alone refuses such names, whatever the certificate says. Thread-safe.
 */
public final class ReloadingTrustManager extends X509ExtendedTrustManager {
  private final Supplier<X509ExtendedTrustManager> authorities;
  private final Optional<String> serverName;

  /** Reads the PEM file; fails with a hint if it is unusable. */
  public ReloadingTrustManager(Path file) {
    this(
        new ReloadedFiles<>(List.of(file), () -> trusting(PemFiles.certificates(file)))::lastUsable,
        Optional.empty());
  }

  private ReloadingTrustManager(
      Supplier<X509ExtendedTrustManager> authorities, Optional<String> serverName) {
    this.authorities = authorities;
    this.serverName = serverName;
  }

  /** Trusts the certificates that these authorities have signed. */
  public static ReloadingTrustManager of(List<X509Certificate> authorities) {
    X509ExtendedTrustManager fixed = trusting(authorities);
    return new ReloadingTrustManager(() -> fixed, Optional.empty());
  }

  /**
   * For an {@link SSLEngine}, expects this name in a server's certificate, whatever its host is.
   */
  public ReloadingTrustManager withServerName(String name) {
    return new ReloadingTrustManager(authorities, Optional.of(name));
  }

  private static X509ExtendedTrustManager trusting(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      int count = 0;
      for (X509Certificate authority : authorities) {
        store.setCertificateEntry("ca-" + count++, authority);
      }
      return trusting(store);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot make a trust manager", e);
    }
  }

  /** Trusts the certificates that the platform's own authorities have signed. */
  public static ReloadingTrustManager ofPlatform() {
    try {
      X509ExtendedTrustManager platform = trusting((KeyStore) null);
      return new ReloadingTrustManager(() -> platform, Optional.empty());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot make a trust manager", e);
    }
  }

  private static X509ExtendedTrustManager trusting(KeyStore authorities)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities);
    return Arrays.stream(factory.getTrustManagers())
        .filter(X509ExtendedTrustManager.class::isInstance)
        .map(X509ExtendedTrustManager.class::cast)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no X.509 trust manager"));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    authorities.get().checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.get().checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.get().checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    X509ExtendedTrustManager trusted = authorities.get();
    if (serverName.isPresent() || isRefusedByJdk(engine.getPeerHost(), engine.getSSLParameters())) {
      trusted.checkServerTrusted(chain, type);
      requireName(chain[0], serverName.orElse(engine.getPeerHost()));
    } else {
      trusted.checkServerTrusted(chain, type, engine);
    }
  }

  /** Whether the JDK has to verify the name {@code host}, and would refuse it. */
  private static boolean isRefusedByJdk(String host, SSLParameters parameters) {
    return host != null
        && host.contains("_")
        && "HTTPS".equalsIgnoreCase(parameters.getEndpointIdentificationAlgorithm());
  }

  private static void requireName(X509Certificate certificate, String host)
      throws CertificateException {
    if (!CertificateNames.include(certificate, host)) {
      // The JDK's words, by which callers know this failure.
      throw new CertificateException(
          "No subject alternative DNS name matching " + host + " found.");
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    authorities.get().checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    authorities.get().checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.get().getAcceptedIssuers();
  }
}
