package io.lodestone.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Provides the certificate for TLS handshakes from a file. As in etcd, each handshake uses the
 * current content, so a new certificate needs no restart. Certificate and key are written one after
 * the other. While they do not belong together, the previous pair is used. Thread-safe.
 */
public final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private static final char[] NO_PASSWORD = {};
  private static final byte[] SIGNED = {1};

  private final ReloadedFiles<X509ExtendedKeyManager> files;

  @GuardedBy("this")
  private X509ExtendedKeyManager current;

  /**
   * The key manager before {@link #current}. A handshake that began with it may request its key and
   * certificate after it was replaced.
   */
  @GuardedBy("this")
  private X509ExtendedKeyManager former;

  /**
   * Reads both files; fails with a hint if they are unusable.
   *
   * @param certificate PEM, followed by the certificates that vouch for it
   * @param key its private key, PEM, without a password
   */
  public ReloadingKeyManager(Path certificate, Path key) {
    // No two pairs have the same alias.
    AtomicLong aliases = new AtomicLong();
    this.files =
        new ReloadedFiles<>(
            List.of(certificate, key),
            () -> manager("own-" + aliases.incrementAndGet(), certificate, key));
    this.current = files.lastUsable();
    this.former = current;
  }

  private static X509ExtendedKeyManager manager(String alias, Path certificate, Path key) {
    List<X509Certificate> chain = PemFiles.certificates(certificate);
    PrivateKey secret = PemFiles.privateKey(key);
    if (!belong(secret, chain.get(0))) {
      throw new LodestoneException(
          "the key in " + key + " does not match the certificate in " + certificate,
          "provide the key that belongs to the certificate");
    }
    try {
      // It never leaves memory. PKCS #12 would spend 60 ms on deriving keys from no password.
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry(alias, secret, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, NO_PASSWORD);
      return Arrays.stream(factory.getKeyManagers())
          .filter(X509ExtendedKeyManager.class::isInstance)
          .map(X509ExtendedKeyManager.class::cast)
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("no X.509 key manager"));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot make a key manager", e);
    }
  }

  private static boolean belong(PrivateKey key, X509Certificate certificate) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC", "ECDSA" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(SIGNED);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(SIGNED);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      // The keys are of different kinds.
      return false;
    }
  }

  private synchronized X509ExtendedKeyManager newest() {
    X509ExtendedKeyManager now = files.lastUsable();
    if (!now.equals(current)) {
      former = current;
      current = now;
    }
    return now;
  }

  private synchronized X509ExtendedKeyManager of(String alias) {
    return current.getPrivateKey(alias) == null ? former : current;
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return newest().chooseEngineServerAlias(keyType, issuers, engine);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return newest().chooseEngineClientAlias(keyTypes, issuers, engine);
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return newest().chooseServerAlias(keyType, issuers, socket);
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return newest().chooseClientAlias(keyTypes, issuers, socket);
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return newest().getServerAliases(keyType, issuers);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return newest().getClientAliases(keyType, issuers);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return of(alias).getPrivateKey(alias);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return of(alias).getCertificateChain(alias);
  }
}
