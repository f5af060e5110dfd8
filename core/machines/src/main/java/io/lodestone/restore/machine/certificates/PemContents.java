package io.lodestone.restore.machine.certificates;

import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;

/** The certificates and private keys in some files. Immutable; prints without the keys. */
public record PemContents(List<X509Certificate> certificates, List<PrivateKey> keys) {
  public static final PemContents NONE = new PemContents(List.of(), List.of());

  /**
   * Reads any text. Fails with a hint that names {@code origin} if a certificate or key in it is
   * damaged.
   */
  public static PemContents of(String text, String origin) {
    return new PemContents(
        PemFiles.findCertificates(text, origin),
        PemFiles.findPrivateKey(text, origin).stream().toList());
  }

  /** Writes certificates or keys as PEM. */
  public static String pem(List<?> objects) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (Object object : objects) {
        writer.writeObject(object);
      }
    }
    return text.toString();
  }

  public PemContents and(PemContents other) {
    return new PemContents(
        Stream.concat(certificates.stream(), other.certificates.stream()).toList(),
        Stream.concat(keys.stream(), other.keys.stream()).toList());
  }

  /** Returns the first certificate, unless it is a CA's. */
  public Optional<X509Certificate> leaf() {
    return certificates.stream().findFirst().filter(first -> first.getBasicConstraints() < 0);
  }

  /** Returns the certificates that have the name of this one's issuer. */
  public List<X509Certificate> namedAsIssuerOf(X509Certificate certificate) {
    return certificates.stream()
        .filter(ca -> ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
        .toList();
  }

  /** Returns the certificate whose key has signed this one. */
  public Optional<X509Certificate> issuerOf(X509Certificate certificate) {
    return namedAsIssuerOf(certificate).stream()
        .filter(ca -> hasSigned(ca, certificate))
        .findFirst();
  }

  private static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // This is how the JDK reports a signature of another key.
    }
  }

  public Optional<PrivateKey> keyOf(X509Certificate certificate) {
    return keys.stream().filter(key -> belongsTo(key, certificate)).findFirst();
  }

  private static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      signature.update((byte) 0);
      byte[] signed = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // The two keys differ in type or size.
    }
  }

  static String signatureAlgorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC", "ECDSA" -> "SHA256withECDSA";
      default -> "Ed25519";
    };
  }

  @Override
  public String toString() {
    return certificates.size() + " certificates and " + keys.size() + " keys";
  }
}
