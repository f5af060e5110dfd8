package io.lodestone.tls;

import io.lodestone.api.LodestoneException;
import io.lodestone.settings.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates, keys and lists of revoked certificates in PEM. Text around the blocks, and
 * blocks of other types, are skipped, as etcd does. If a file cannot be used, throws a {@link
 * LodestoneException} that names the file. Stateless.
 */
@NullMarked
public final class PemFiles {
  private static final String FORM =
      ", in UTF-8, and with each -----BEGIN at the start of a line; ";
  private static final String CERTIFICATE_HINT =
      "provide a readable PEM file with at least one certificate"
          + FORM
          + "'openssl x509 -inform der -in old -out new' converts a binary one";
  private static final String KEY_HINT =
      "provide an unencrypted PEM key: PKCS#8, PKCS#1 or SEC1"
          + FORM
          + "'openssl pkey -in old -out new' converts one";

  private static final String CERTIFICATE = "(X509 )?CERTIFICATE";

  private PemFiles() {}

  private interface Reading<T> {
    T read() throws IOException, GeneralSecurityException;
  }

  /** The certificates in a file, at least one. */
  public static List<X509Certificate> certificates(Path file) {
    String origin = "certificate file " + file;
    return certificates(read(origin, CERTIFICATE_HINT, () -> TextFile.readAscii(file)), origin);
  }

  /** The same for PEM text that is part of another file, which {@code origin} names. */
  public static List<X509Certificate> certificates(String text, String origin) {
    return read(origin, CERTIFICATE_HINT, () -> atLeastOne(findCertificates(text, origin)));
  }

  /** The certificates in any text, which may have none. Fails if one is damaged. */
  public static List<X509Certificate> findCertificates(String text, String origin) {
    return read(
        origin,
        CERTIFICATE_HINT,
        () -> {
          List<X509Certificate> found = new ArrayList<>();
          for (byte[] encoded : new Blocks(text, CERTIFICATE).contents()) {
            found.add(certificate(encoded));
          }
          return found;
        });
  }

  /** Skips the certificates that Java cannot parse, which a bundle for other programs may have. */
  static List<X509Certificate> usableCertificates(Path file) {
    return read(
        "certificate file " + file,
        CERTIFICATE_HINT,
        () ->
            atLeastOne(
                new Blocks(TextFile.readAscii(file), CERTIFICATE)
                    .contents().stream().flatMap(encoded -> usable(encoded).stream()).toList()));
  }

  private static Optional<X509Certificate> usable(byte[] encoded) {
    try {
      return Optional.of(certificate(encoded));
    } catch (CertificateException e) {
      return Optional.empty(); // A server that needs this authority is refused.
    }
  }

  private static X509Certificate certificate(byte[] encoded) throws CertificateException {
    return (X509Certificate) factory().generateCertificate(new ByteArrayInputStream(encoded));
  }

  private static <T> List<T> atLeastOne(List<T> found) throws IOException {
    if (found.isEmpty()) {
      throw new IOException("it contains none");
    }
    return found;
  }

  /** The first unencrypted private key of the file. */
  public static PrivateKey privateKey(Path file) {
    String origin = "key file " + file;
    return privateKey(read(origin, KEY_HINT, () -> TextFile.readAscii(file)), origin);
  }

  /** The same for PEM text that is part of another file, which {@code origin} names. */
  public static PrivateKey privateKey(String text, String origin) {
    return findPrivateKey(text, origin)
        .orElseThrow(
            () ->
                new LodestoneException(origin + " contains no unencrypted private key", KEY_HINT));
  }

  /** The first unencrypted private key in any text. Fails if it is damaged. */
  public static Optional<PrivateKey> findPrivateKey(String text, String origin) {
    return read(
        origin,
        KEY_HINT,
        () -> {
          Blocks keys = new Blocks(text, "(RSA |EC |DSA )?PRIVATE KEY");
          for (Object key = keys.readObject(); key != null; key = keys.readObject()) {
            Object part = key instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : key;
            if (part instanceof PrivateKeyInfo plain) {
              return Optional.of(new JcaPEMKeyConverter().getPrivateKey(plain));
            }
          }
          return Optional.empty();
        });
  }

  /** The first public key of the file, which may be that of a certificate. */
  public static PublicKey publicKey(Path file) {
    return read(
        "key file " + file,
        "provide a PEM file with a public key or a certificate",
        () -> {
          Object first =
              new Blocks(TextFile.readAscii(file), "(RSA )?PUBLIC KEY|" + CERTIFICATE).readObject();
          Object part =
              first instanceof X509CertificateHolder c ? c.getSubjectPublicKeyInfo() : first;
          if (part instanceof SubjectPublicKeyInfo key) {
            return new JcaPEMKeyConverter().getPublicKey(key);
          }
          throw new IOException("it contains no public key");
        });
  }

  /** Reads a list of revoked certificates. Like etcd's, it may also be in DER. */
  public static X509CRL revocations(Path file) {
    return read(
        "the certificate revocation list " + file,
        "provide a readable list, as written by 'openssl ca -gencrl'",
        () -> {
          List<byte[]> lists = new Blocks(TextFile.readAscii(file), "X509 CRL").contents();
          byte[] encoded = lists.isEmpty() ? Files.readAllBytes(file) : lists.get(0);
          return (X509CRL) factory().generateCRL(new ByteArrayInputStream(encoded));
        });
  }

  private static <T> T read(String origin, String hint, Reading<T> reading) {
    try {
      return reading.read();
    } catch (IOException e) {
      throw new LodestoneException(origin + " cannot be read: " + TextFile.reason(e), hint, e);
    } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
      // Bouncy Castle throws the last of these if a block is not Base64.
      throw new LodestoneException(origin + " cannot be read: " + e.getMessage(), hint, e);
    }
  }

  private static CertificateFactory factory() throws CertificateException {
    return CertificateFactory.getInstance("X.509");
  }

  /**
   * Reads only the blocks of some types. The parser alone fails at a type that it does not know.
   */
  private static final class Blocks extends PEMParser {
    private final String types;

    /**
     * @param types a regular expression
     */
    Blocks(String text, String types) {
      super(new StringReader(text));
      this.types = types;
    }

    @Override
    public @Nullable PemObject readPemObject() throws IOException {
      PemObject block = super.readPemObject();
      while (block != null && !block.getType().matches(types)) {
        block = super.readPemObject();
      }
      return block;
    }

    List<byte[]> contents() throws IOException {
      List<byte[]> contents = new ArrayList<>();
      for (PemObject block = readPemObject(); block != null; block = readPemObject()) {
        contents.add(block.getContent());
      }
      return contents;
    }
  }
}
