package io.lodestone.relocation.host;

import com.google.common.net.InetAddresses;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.CertificateDraft;
import io.lodestone.restore.machine.PemContents;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.TextFile;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues certificates with the keys that lie beside a member's CA files. They last as long as the
 * CA, since no installer renews them. Immutable.
 */
public final class Issuer {
  private static final Logger LOG = LoggerFactory.getLogger(Issuer.class);
  private static final long LARGEST_KEY_BYTES = 64 << 10;

  private final PemContents authorities;

  /**
   * A certificate that is wanted.
   *
   * @param model a certificate in PEM, whose CA, chain, subject and type of key are used
   * @param commonName replaces that of the model
   * @param hosts the names and addresses of a member; none for a client
   */
  public record Request(String model, Optional<String> commonName, List<String> hosts) {}

  /** A certificate and its key in PEM. Prints without them. */
  public record Identity(String certificate, String key) {
    @Override
    public String toString() {
      return "a certificate and its key";
    }
  }

  Issuer(Collection<Path> caFiles) throws IOException {
    PemContents found = PemContents.NONE;
    for (Path caFile : caFiles) {
      found = found.and(PemContents.of(TextFile.read(caFile), caFile.toString()));
      try (DirectoryStream<Path> keys =
          Files.newDirectoryStream(DurableFiles.parent(caFile), "*key*")) {
        for (Path key : keys) {
          found = found.and(readKey(key));
        }
      }
    }
    this.authorities = found;
  }

  private static PemContents readKey(Path file) throws IOException {
    if (!Files.isRegularFile(file) || Files.size(file) > LARGEST_KEY_BYTES) {
      return PemContents.NONE;
    }
    try {
      return PemContents.of(TextFile.read(file), file.toString());
    } catch (IOException | LodestoneException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("reason", e.getMessage())
          .log("skipping a file in the search for the CA's key");
      return PemContents.NONE;
    }
  }

  private static PemContents chain(String pem) {
    return new PemContents(PemFiles.certificates(pem, "the old member's certificate"), List.of());
  }

  private Optional<X509Certificate> authorityOf(PemContents chain) {
    return authorities
        .and(chain)
        .issuerOf(chain.certificates().get(0))
        .filter(ca -> ca.getBasicConstraints() >= 0 || ca.getVersion() == 1);
  }

  boolean canIssueLike(String certificate) {
    return authorityOf(chain(certificate)).flatMap(authorities::keyOf).isPresent();
  }

  /** Requires {@link #canIssueLike} the model. */
  Identity issue(Request request) throws IOException {
    PemContents chain = chain(request.model());
    X509Certificate model = chain.certificates().get(0);
    X509Certificate ca = authorityOf(chain).orElseThrow();
    try {
      KeyPair keys = newKeysLike(model.getPublicKey());
      X509CertificateHolder old = new X509CertificateHolder(model.getEncoded());
      CertificateDraft draft =
          new CertificateDraft(
              old.getIssuer(),
              request
                  .commonName()
                  .map(name -> renamed(old.getSubject(), name))
                  .orElse(old.getSubject()),
              SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()),
              extensions(old, request.hosts()));
      return new Identity(
          draft.sign(
                  authorities.keyOf(ca).orElseThrow(), Instant.now(), ca.getNotAfter().toInstant())
              + CertificateDraft.pem(chain.certificates().subList(1, chain.certificates().size())),
          CertificateDraft.pem(List.of(new JcaPKCS8Generator(keys.getPrivate(), null))));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot issue a certificate for " + model.getSubjectX500Principal(), e);
    }
  }

  private static KeyPair newKeysLike(PublicKey model) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(model.getAlgorithm());
    if (model instanceof RSAPublicKey rsa) {
      generator.initialize(rsa.getModulus().bitLength());
    } else if (model instanceof ECPublicKey ec) {
      generator.initialize(ec.getParams());
    }
    return generator.generateKeyPair();
  }

  private static X500Name renamed(X500Name subject, String commonName) {
    X500NameBuilder name = new X500NameBuilder();
    for (RDN part : subject.getRDNs()) {
      if (!part.getFirst().getType().equals(BCStyle.CN)) {
        name.addMultiValuedRDN(part.getTypesAndValues());
      }
    }
    return name.addRDN(BCStyle.CN, commonName).build();
  }

  /** A member is a client too: of its peers, and of itself for the JSON gateway. */
  private static List<Extension> extensions(X509CertificateHolder model, List<String> hosts)
      throws IOException {
    List<Extension> extensions = new ArrayList<>();
    List<KeyPurposeId> purposes = new ArrayList<>(List.of(KeyPurposeId.id_kp_clientAuth));
    if (!hosts.isEmpty()) {
      purposes.add(KeyPurposeId.id_kp_serverAuth);
      GeneralName[] names =
          hosts.stream()
              .map(
                  host ->
                      new GeneralName(
                          InetAddresses.isInetAddress(host)
                              ? GeneralName.iPAddress
                              : GeneralName.dNSName,
                          host))
              .toArray(GeneralName[]::new);
      extensions.add(
          Extension.create(
              Extension.subjectAlternativeName,
              model.getSubject().getRDNs().length == 0,
              new GeneralNames(names)));
    }
    extensions.add(
        Extension.create(
            Extension.extendedKeyUsage,
            false,
            new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new))));
    extensions.add(
        Extension.create(
            Extension.keyUsage,
            true,
            new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment)));
    Optional.ofNullable(model.getExtension(Extension.authorityKeyIdentifier))
        .ifPresent(extensions::add);
    return extensions;
  }
}
