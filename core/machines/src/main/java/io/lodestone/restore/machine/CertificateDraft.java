package io.lodestone.restore.machine;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate that is not signed yet. Immutable. */
public record CertificateDraft(
    X500Name issuer, X500Name subject, SubjectPublicKeyInfo key, List<Extension> extensions) {
  /** The clocks of new machines may be a little behind. */
  private static final Duration BACKDATING = Duration.ofMinutes(5);

  /** Returns the certificate in PEM. */
  public String sign(PrivateKey caKey, Instant now, Instant expiry) throws IOException {
    X509v3CertificateBuilder builder =
        new X509v3CertificateBuilder(
            issuer,
            new BigInteger(127, new SecureRandom()),
            Date.from(now.minus(BACKDATING)),
            Date.from(expiry),
            subject,
            key);
    for (Extension extension : extensions) {
      builder.addExtension(extension);
    }
    try {
      return pem(
          List.of(
              builder.build(
                  new JcaContentSignerBuilder(PemContents.signatureAlgorithm(caKey))
                      .build(caKey))));
    } catch (OperatorCreationException e) {
      throw new IOException("cannot sign a certificate for " + subject, e);
    }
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
}
