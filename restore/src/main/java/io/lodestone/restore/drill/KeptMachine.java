package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.files.FileSetNotes;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.ApiServer;
import io.lodestone.restore.machine.FileReferences;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The kept files of one machine, written to scratch space for a rehearsal. Immutable.
 *
 * @param installation empty if the files alone set up no member, as when a package has the unit
 */
@NullMarked
record KeptMachine(Machine machine, List<KeptFile> files, Optional<Installation> installation) {
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?");
  private static final Pattern EMBEDDED =
      Pattern.compile("certificate(?:-authority)?-data: *([A-Za-z0-9+/=]+)");

  static KeptMachine extract(String host, List<KeptFile> files, Path scratch)
      throws IOException, InterruptedException {
    Machine bare = new Machine(Files.createTempDirectory(scratch, "bare"), host, Optional.empty());
    Machine machine =
        new FileRestore(bare, files, path -> false)
            .previewIn(Files.createTempDirectory(scratch, "files"));
    Optional<Installation> installation;
    try {
      installation = Optional.of(new InstallationFinder(machine).find(Optional.empty()));
    } catch (LodestoneException e) {
      installation = Optional.empty(); // Its member is then reported as not checked.
    }
    return new KeptMachine(machine, FileSetNotes.without(files), installation);
  }

  boolean runs(MemberSpec member) {
    return installation
        .filter(
            own ->
                own.name().equals(Optional.of(member.name()))
                    || !Collections.disjoint(own.peerUrls(), member.peerUrls()))
        .isPresent();
  }

  Optional<ApiServer> apiServer() throws IOException {
    return installation.isEmpty() ? Optional.empty() : ApiServer.of(machine, installation.get());
  }

  private Stream<FileReferences.Reference> references() {
    return files.stream().flatMap(file -> FileReferences.in(file).stream());
  }

  /** Returns the scratch copy of a path as a manifest or unit writes it. */
  Optional<Path> copyOf(String written) {
    return references()
        .filter(reference -> reference.written().equals(written))
        .flatMap(reference -> machine.find(reference.path()).stream())
        .findFirst();
  }

  private List<String> neededPaths() {
    Stream<String> access =
        installation.stream()
            .map(Installation::access)
            .flatMap(own -> Stream.of(own.caFile(), own.certificateFile(), own.keyFile()))
            .flatMap(Optional::stream);
    return Stream.concat(
            access,
            references()
                .filter(FileReferences.Reference::required)
                .map(FileReferences.Reference::path))
        .distinct()
        .sorted()
        .toList();
  }

  RehearsalCheck checkFiles() {
    String name = "files of " + machine.hostName();
    List<String> missing =
        neededPaths().stream().filter(path -> machine.find(path).isEmpty()).toList();
    return missing.isEmpty()
        ? RehearsalCheck.passed(
            name, Quantities.count(neededPaths().size(), "needed file") + " kept")
        : RehearsalCheck.failed(name, "not kept: " + String.join(", ", missing));
  }

  /**
   * Checks the dates of the certificates in use. Others, such as rotated ones, may have expired.
   */
  RehearsalCheck checkCertificates(Instant now) {
    String name = "certificates of " + machine.hostName();
    List<String> needed = neededPaths();
    List<String> faults = new ArrayList<>();
    List<Instant> ends = new ArrayList<>();
    for (KeptFile file : files.stream().filter(one -> needed.contains(one.path())).toList()) {
      try {
        for (String bundle : bundles(file)) {
          validUntil(bundle, now).ifPresent(ends::add);
        }
      } catch (CertificateException | IllegalArgumentException e) {
        faults.add(file.path() + ": " + e.getMessage());
      }
    }
    if (!faults.isEmpty()) {
      return RehearsalCheck.failed(name, String.join("; ", faults));
    }
    return RehearsalCheck.passed(
        name, ends.isEmpty() ? "none in use" : "valid until " + Collections.min(ends));
  }

  /** Returns the file's text, and the bundles that it embeds if it is a kubeconfig. */
  private static List<String> bundles(KeptFile file) {
    String text = file.content().map(ByteString::toStringUtf8).orElse("");
    return Stream.concat(
            Stream.of(text),
            EMBEDDED
                .matcher(text)
                .results()
                .map(
                    data ->
                        new String(
                            Base64.getDecoder().decode(data.group(1)), StandardCharsets.UTF_8)))
        .toList();
  }

  /** A chain depends on its leaf. A bundle of CAs needs only one that is valid. */
  private static Optional<Instant> validUntil(String bundle, Instant now)
      throws CertificateException {
    List<X509Certificate> all = new ArrayList<>();
    for (Matcher pem = PEM.matcher(bundle); pem.find(); ) {
      all.add(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(ByteString.copyFromUtf8(pem.group()).newInput()));
    }
    if (all.isEmpty()) {
      return Optional.empty();
    }
    X509Certificate deciding =
        all.get(0).getBasicConstraints() < 0
            ? all.get(0)
            : Collections.max(all, Comparator.comparing(X509Certificate::getNotAfter));
    Instant from = deciding.getNotBefore().toInstant();
    Instant until = deciding.getNotAfter().toInstant();
    if (now.isBefore(from) || now.isAfter(until)) {
      throw new CertificateException("valid only from " + from + " to " + until);
    }
    return Optional.of(until);
  }
}
