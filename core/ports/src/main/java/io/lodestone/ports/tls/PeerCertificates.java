package io.lodestone.ports.tls;

import io.lodestone.ports.config.TlsConfig;
import io.lodestone.tls.InsecureTrustManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Holds the certificate that this member shows to other members, and the rules for the certificates
 * of other members. This member accepts a certificate if it is signed by the trusted CA, is not
 * revoked, and has the required names. There is one exception, as in etcd: if this member's own
 * certificate is generated ({@code --peer-auto-tls}), every certificate is accepted. Immutable.
 */
public record PeerCertificates(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {
  /**
   * Reads the files that {@code config} names, and again when they change. A generated certificate
   * is kept in {@code generated}, and is valid for {@code hosts}.
   */
  public static PeerCertificates of(TlsConfig config, Path generated, List<String> hosts)
      throws IOException {
    return new PeerCertificates(
        ServerTls.own(config, generated, hosts).manager(),
        config.automatic() && config.certificate().isEmpty()
            ? new InsecureTrustManager()
            : ServerTls.trust(config));
  }
}
