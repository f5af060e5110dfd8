package io.lodestone.migrate.plan;

import com.google.common.base.Throwables;
import io.lodestone.api.FailureText;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.peer.PeerClient;
import io.lodestone.peer.PeerTlsSettings;
import io.lodestone.peer.PeerVersion;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Checks certificates as far as that is possible before the new members run. Stateless. */
public final class TlsChecks {
  private static final String NAME = "tls";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final Set<Integer> DNS_AND_IP = Set.of(2, 7);

  private static final Duration SHORTEST_VALIDITY = Duration.ofHours(12);

  private TlsChecks() {}

  static boolean isTlsFailure(Exception failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(cause -> cause instanceof SSLException || cause instanceof CertificateException);
  }

  /** Checks the files with which the migration reaches the old members, and will reach the new. */
  public static List<PreflightCheck> ofBothSides(MigrationOptions options) {
    List<PreflightCheck> checks = new ArrayList<>();
    if (options.source().endpoints().stream().anyMatch(Endpoint::tls)) {
      // The source has accepted it, so only its end is in question.
      options
          .source()
          .tls()
          .certificateFile()
          .map(file -> ofExpiry(file, Instant.now()))
          .ifPresent(checks::add);
    }

    TlsOptions tls = options.destination().tls();
    if (options.destination().endpoints().stream().anyMatch(Endpoint::tls)) {
      checks.addAll(ofFiles(tls));
      if (tls.caFile().isPresent() && tls.caFile().equals(options.source().tls().caFile())) {
        checks.add(
            PreflightCheck.fine(NAME, "the destination is expected to have the source's CA"));
      }
    } else if (tls.hasSettings()) {
      checks.add(
          PreflightCheck.warning(
              NAME,
              "the destination's endpoints have http://, so no TLS option applies to them",
              "write https:// if it uses TLS"));
    }
    if (options.settings().method() == MigrationMethod.BY_LOG
        && options.seed().orElse(null) instanceof NewEtcdDirectories seed) {
      for (MemberSpec member : seed.cluster().members()) {
        checks.addAll(
            ofNewPeer(Endpoint.parse(member.peerUrls().get(0)), options.peerTls().orElse(tls)));
      }
    }
    return checks.stream().distinct().toList();
  }

  private static List<PreflightCheck> ofNewPeer(Endpoint peer, TlsOptions tls) {
    List<PreflightCheck> checks = new ArrayList<>();
    if (RoundTrip.toPort(peer).isEmpty()) {
      checks.add(
          PreflightCheck.warning(
              "network",
              peer + " neither accepts nor refuses a connection",
              "open the new peer ports to this machine"));
    }
    if (peer.tls()) {
      checks.addAll(ofFiles(tls));
      tls.certificateFile().flatMap(file -> ofOwnAddress(file, peer)).ifPresent(checks::add);
    }
    return checks;
  }

  private static List<PreflightCheck> ofFiles(TlsOptions tls) {
    if (tls.certificateFile().isEmpty()) {
      return List.of();
    }
    Path file = tls.certificateFile().get();
    List<X509Certificate> chain = PemFiles.certificates(file);
    try {
      chain.get(0).checkValidity();
      List<String> usages = chain.get(0).getExtendedKeyUsage();
      if (usages != null && !usages.contains(CLIENT_AUTH)) {
        return List.of(
            PreflightCheck.warning(
                NAME, file + " is not a client certificate", "use one with the usage clientAuth"));
      }
    } catch (CertificateException e) {
      return List.of(
          PreflightCheck.problem(NAME, file + " is not valid: " + e.getMessage(), "renew it"));
    }
    if (tls.caFile().isPresent()
        && PemFiles.certificates(tls.caFile().get()).stream()
            .noneMatch(ca -> chain.stream().anyMatch(one -> isSignedBy(one, ca)))) {
      return List.of(
          PreflightCheck.warning(
              NAME,
              file + " is not signed by a CA in " + tls.caFile().get(),
              "give the destination's CA and a certificate that it has signed, unless its members use two CAs"));
    }
    return List.of(ofExpiry(file, Instant.now()));
  }

  static PreflightCheck ofExpiry(Path file, Instant now) {
    Instant end = PemFiles.certificates(file).get(0).getNotAfter().toInstant();
    String text = file + " is valid until " + end;
    return end.isAfter(now.plus(SHORTEST_VALIDITY))
        ? PreflightCheck.fine(NAME, text)
        : PreflightCheck.warning(
            NAME, text, "renew it first: a cutover or rollback after that time could not connect");
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * If a peer's certificate has addresses, etcd requires the caller's among them. NAT may change
   * that address, so this only warns.
   */
  private static Optional<PreflightCheck> ofOwnAddress(Path file, Endpoint peer) {
    if (peer.socket().isPresent()) {
      return Optional.empty();
    }
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(new InetSocketAddress(peer.host(), peer.port())); // sends nothing
      InetAddress own = route.getLocalAddress();
      List<String> names =
          Stream.ofNullable(PemFiles.certificates(file).get(0).getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(name -> DNS_AND_IP.contains(name.get(0)))
              .map(name -> name.get(1).toString())
              .toList();
      if (names.isEmpty() || names.stream().anyMatch(name -> resolvesTo(name, own))) {
        return Optional.empty();
      }
      return Optional.of(
          PreflightCheck.warning(
                  NAME,
                  file
                      + " is for "
                      + names
                      + ", so the peer ports will refuse this machine's address "
                      + own.getHostAddress(),
                  "use a peer certificate with that address, or without any")
              .remediedBy(MigrationRemedy.PEER_CERTIFICATE));
    } catch (IOException | CertificateException e) {
      return Optional.of(
          PreflightCheck.warning(
              NAME,
              "cannot check " + file + " for " + peer + ": " + FailureText.reason(e),
              "check that it lists this machine's address"));
    }
  }

  private static boolean resolvesTo(String name, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /**
   * Checks in both directions whether old and new members trust each other, by calling the old peer
   * ports with the new files.
   */
  public static List<PreflightCheck> ofOldPeers(MigrationOptions options, List<Member> members)
      throws InterruptedException {
    TlsOptions tls = options.peerTls().orElse(options.destination().tls());
    List<PreflightCheck> checks = new ArrayList<>();
    try (PeerClient client = new PeerClient(Optional.of(PeerTlsSettings.ofClient(tls)))) {
      for (String url :
          members.stream()
              .map(member -> member.getPeerURLs(0))
              .filter(one -> one.startsWith("https"))
              .toList()) {
        try {
          Optional<PeerVersion> unused = client.version(url);
          checks.add(
              PreflightCheck.fine(NAME, url + " and the new members' files trust each other"));
        } catch (IOException e) {
          // The clients' files may differ from the peers', so only the peers' own prove a problem.
          boolean proved = isTlsFailure(e) && options.peerTls().isPresent();
          checks.add(
              new PreflightCheck(
                  NAME,
                  proved ? PreflightCheck.Verdict.PROBLEM : PreflightCheck.Verdict.WARNING,
                  "the old member at "
                      + url
                      + " cannot be reached with the new members' files: "
                      + FailureText.reason(e),
                  "put both CAs into --peer-trusted-ca-file of all members, and restart the old ones one by one",
                  List.of(MigrationRemedy.PEER_CERTIFICATE)));
        }
      }
    }
    return checks;
  }
}
