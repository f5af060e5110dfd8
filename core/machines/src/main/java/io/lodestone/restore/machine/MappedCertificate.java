package io.lodestone.restore.machine;

import java.io.IOException;
import java.net.InetAddress;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;

/** A certificate whose alternative names have to follow a {@link HostMap}. Immutable. */
record MappedCertificate(X509Certificate old, HostMap map) {

  private List<GeneralName> names() throws IOException {
    byte[] extension = old.getExtensionValue(Extension.subjectAlternativeName.getId());
    return extension == null
        ? List.of()
        : List.of(
            GeneralNames.getInstance(JcaX509ExtensionUtils.parseExtensionValue(extension))
                .getNames());
  }

  private static Optional<String> host(GeneralName name) throws IOException {
    return switch (name.getTagNo()) {
      case GeneralName.dNSName -> Optional.of(name.getName().toString());
      case GeneralName.iPAddress ->
          Optional.of(
              InetAddress.getByAddress(ASN1OctetString.getInstance(name.getName()).getOctets())
                  .getHostAddress());
      default -> Optional.empty();
    };
  }

  private List<String> oldHosts() throws IOException {
    List<String> hosts = new ArrayList<>();
    for (GeneralName name : names()) {
      host(name).map(HostMap::canonical).ifPresent(hosts::add);
    }
    return hosts;
  }

  List<String> newHosts() throws IOException {
    return oldHosts().stream().map(map::newOf).map(HostMap::canonical).distinct().toList();
  }

  boolean lacksNewHost() throws IOException {
    return !oldHosts().containsAll(newHosts());
  }

  /**
   * Returns the certificate in PEM, with the new hosts and its old lifetime counted from now. Its
   * key, usages and subject stay, since etcd takes the subject as a user.
   */
  String issue(PrivateKey caKey, Instant now) throws IOException {
    List<GeneralName> names = new ArrayList<>();
    for (GeneralName name : names()) {
      names.add(
          host(name).map(host -> new GeneralName(name.getTagNo(), map.newOf(host))).orElse(name));
    }
    Duration lifetime =
        Duration.between(old.getNotBefore().toInstant(), old.getNotAfter().toInstant());
    try {
      X509CertificateHolder template = new X509CertificateHolder(old.getEncoded());
      List<Extension> extensions = new ArrayList<>();
      for (ASN1ObjectIdentifier id : template.getExtensions().getExtensionOIDs()) {
        Extension extension = template.getExtension(id);
        extensions.add(
            id.equals(Extension.subjectAlternativeName)
                ? Extension.create(
                    id, extension.isCritical(), new GeneralNames(names.toArray(GeneralName[]::new)))
                : extension);
      }
      return new CertificateDraft(
              template.getIssuer(),
              template.getSubject(),
              template.getSubjectPublicKeyInfo(),
              extensions)
          .sign(caKey, now, now.plus(lifetime));
    } catch (CertificateException e) {
      throw new IOException("cannot sign a certificate for " + old.getSubjectX500Principal(), e);
    }
  }
}
