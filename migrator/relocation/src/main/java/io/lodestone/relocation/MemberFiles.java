package io.lodestone.relocation;

import com.google.common.net.InetAddresses;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.relocation.host.Issuer;
import io.lodestone.relocation.host.NewMember;
import io.lodestone.relocation.host.OldMember;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * The TLS files that a new member needs, and where they come from. Files that its machine has are
 * kept.
 */
record MemberFiles(Hosts hosts, OldMachines old, Layout.Target target, NewMember.Facts machine) {

  /** Says for each certificate who provides it, or what the operator has to provide. */
  List<PreflightCheck> check() throws IOException, InterruptedException {
    List<PreflightCheck> checks = new ArrayList<>();
    for (Port port : Port.values()) {
      String model = old.model().certificates().get(port.flag("cert-file"));
      String own = machine.certificates().get(port.certificate());
      String file = target.host() + ":" + NewMember.PKI + port.certificate();
      if (model == null) {
        continue;
      }
      if (own != null) {
        if (!isValidFor(leaf(own), port.hostOf(target))) {
          checks.add(
              PreflightCheck.problem(
                  "certificates",
                  file + " has expired, or is not for " + port.hostOf(target),
                  "replace it"));
        }
      } else if (issuerOf(model).isEmpty()) {
        checks.add(
            PreflightCheck.problem(
                "certificates",
                file
                    + " and "
                    + port.key()
                    + " are needed, for server and client use at "
                    + port.hostOf(target)
                    + " and 127.0.0.1, signed by "
                    + leaf(model).getIssuerX500Principal(),
                "put them there; or put the CA's key beside its certificate on an old machine"));
      } else if (!Collections.disjoint(
          machine.state().files(), List.of(port.certificate(), port.key()))) {
        checks.add(
            PreflightCheck.problem(
                "certificates",
                "only one of " + file + " and " + port.key() + " exists",
                "add the other, or remove it"));
      }
    }
    return checks;
  }

  /** Returns the files that the machine lacks, in Base64, by name. */
  Map<String, String> issue() throws IOException, InterruptedException {
    Map<String, String> files = new TreeMap<>(old.model().sharedFiles());
    files.keySet().removeAll(machine.state().files());
    for (Port port : Port.values()) {
      String model = old.model().certificates().get(port.flag("cert-file"));
      if (model != null && !machine.certificates().containsKey(port.certificate())) {
        String issuer =
            issuerOf(model)
                .orElseThrow(
                    () ->
                        new LodestoneException(
                            "no old machine has the CA's key any more",
                            "put it back, and resume the migration"));
        // Elsewhere the common name may be a user, or one that the peers insist on.
        boolean renames =
            old.model().kubeadm() && !old.model().settings().containsKey("peer-cert-allowed-cn");
        Issuer.Request request =
            new Issuer.Request(
                model,
                renames ? Optional.of(target.name()) : Optional.empty(),
                namesFor(port, model));
        Issuer.Identity identity = hosts.ask(issuer, host -> host.issue(request));
        files.put(port.certificate(), encoded(identity.certificate()));
        files.put(port.key(), encoded(identity.key()));
      }
    }
    return files;
  }

  private Optional<String> issuerOf(String model) throws IOException, InterruptedException {
    for (String name : old.members().keySet()) {
      if (hosts.ask(name, host -> host.canIssueLike(model))) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  /** Keeps the names that all old members share, such as a load balancer's. */
  private List<String> namesFor(Port port, String model) throws IOException {
    Set<String> names = new LinkedHashSet<>(namesIn(leaf(model)));
    for (OldMember.Facts member : old.members().values()) {
      names.retainAll(
          namesIn(leaf(member.certificates().getOrDefault(port.flag("cert-file"), model))));
    }
    names.addAll(
        List.of(
            machine.hostName(),
            Port.CLIENT.hostOf(target),
            Port.PEER.hostOf(target),
            "localhost",
            "127.0.0.1"));
    return List.copyOf(names);
  }

  private static boolean isValidFor(X509Certificate certificate, String host) throws IOException {
    String name =
        InetAddresses.isInetAddress(host) ? InetAddresses.forString(host).getHostAddress() : host;
    return certificate.getNotAfter().toInstant().isAfter(Instant.now())
        && namesIn(certificate).stream()
            .anyMatch(
                one ->
                    one.equalsIgnoreCase(name)
                        || one.equalsIgnoreCase(name.replaceFirst("^[^.]+", "*")));
  }

  private static List<String> namesIn(X509Certificate certificate) throws IOException {
    try {
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .filter(
              name ->
                  name.get(0).equals(GeneralName.dNSName)
                      || name.get(0).equals(GeneralName.iPAddress))
          .map(name -> name.get(1).toString())
          .toList();
    } catch (CertificateParsingException e) {
      throw new IOException("cannot read the names of " + certificate.getSubjectX500Principal(), e);
    }
  }

  private static X509Certificate leaf(String pem) {
    return PemFiles.certificates(pem, "a member's certificate").get(0);
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
