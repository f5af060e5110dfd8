package io.lodestone.client;

import io.lodestone.api.LodestoneException;
import io.lodestone.tls.InsecureTrustManager;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * TLS settings for {@code https} endpoints: how servers are verified, and the client's own
 * certificate. All files are PEM. Immutable.
 *
 * @param caFile the certificates that may have signed the servers' certificates; empty for those of
 *     the JDK
 * @param certificateFile our certificate, then those that lead to its CA
 * @param keyFile private key of our certificate: PKCS#8, PKCS#1 or SEC1, not encrypted
 * @param serverName the name to look for in the servers' certificates, if it is not the endpoint's
 * @param insecureSkipVerify accepts any certificate of any server: whoever answers gets our
 *     password
 */
public record TlsOptions(
    Optional<Path> caFile,
    Optional<Path> certificateFile,
    Optional<Path> keyFile,
    Optional<String> serverName,
    boolean insecureSkipVerify) {

  public TlsOptions {
    if (certificateFile.isPresent() != keyFile.isPresent()) {
      throw new LodestoneException(
          "a client certificate needs both its certificate file and its key file",
          "provide both files or neither");
    }
  }

  /** Trusts the CAs that the JDK trusts. */
  public static TlsOptions ofPlatform() {
    return new TlsOptions(
        Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /** Trusts servers whose certificate was issued by a CA in {@code caFile}. */
  public static TlsOptions trusting(Path caFile) {
    return new TlsOptions(
        Optional.of(caFile), Optional.empty(), Optional.empty(), Optional.empty(), false);
  }

  /** The same, and shows servers a certificate of our own. */
  public TlsOptions withClientCertificate(Path certificate, Path key) {
    return new TlsOptions(
        caFile, Optional.of(certificate), Optional.of(key), serverName, insecureSkipVerify);
  }

  /** Whether these differ from {@link #ofPlatform}. */
  public boolean hasSettings() {
    return caFile.isPresent()
        || certificateFile.isPresent()
        || serverName.isPresent()
        || insecureSkipVerify;
  }

  public TlsOptions withServerName(String name) {
    return new TlsOptions(caFile, certificateFile, keyFile, Optional.of(name), insecureSkipVerify);
  }

  public TlsOptions withoutVerification() {
    return new TlsOptions(caFile, certificateFile, keyFile, serverName, true);
  }

  /** A context for the JDK's HTTP clients. It leaves {@link #serverName} to the caller. */
  public SSLContext toSslContext() {
    TrustManager trust =
        insecureSkipVerify
            ? new InsecureTrustManager()
            : caFile.map(ReloadingTrustManager::new).orElseGet(ReloadingTrustManager::ofPlatform);
    return TlsContexts.of(
        certificateFile.map(file -> new ReloadingKeyManager(file, keyFile.orElseThrow())), trust);
  }
}
