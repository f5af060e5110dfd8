package io.lodestone.restore.drill;

import com.google.common.base.Splitter;
import com.google.common.collect.Streams;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.ApiServer;
import io.lodestone.restore.machine.EtcdTopology;
import io.lodestone.restore.machine.FileReferences;
import io.lodestone.restore.machine.FileRestore;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartCheck;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The kept files of one machine, written to scratch space as if onto a bare machine. Immutable.
 *
 * @param start empty if the files alone set up nothing
 * @param failure why they set up nothing, unless they simply have no unit or manifest
 */
@NullMarked
record KeptMachine(
    Machine machine,
    List<KeptFile> files,
    Optional<StartCheck> start,
    Optional<StartProblem> failure) {
  /** The flag, variable or field with a member's own peer URLs. */
  private static final Pattern ADVERTISED =
      Pattern.compile("(?i)advertise[-_]peer[-_]urls[\"' =:]+([^\\s\"']+)");

  /**
   * @param peerUrls choose among several members of the machine
   * @param written selects the files that go to scratch space
   */
  static KeptMachine extract(
      String host,
      List<KeptFile> kept,
      List<String> peerUrls,
      Predicate<KeptFile> written,
      Path scratch)
      throws IOException, InterruptedException {
    List<KeptFile> files = EtcdTopology.withoutRetired(kept);
    Machine bare = new Machine(Files.createTempDirectory(scratch, "bare"), host, Optional.empty());
    Machine machine =
        new FileRestore(bare, files.stream().filter(written).toList(), path -> false)
            .previewIn(Files.createTempDirectory(scratch, "files"));
    try {
      StartCheck start = StartCheck.of(machine, find(machine, peerUrls), files);
      return new KeptMachine(machine, files, Optional.of(start), Optional.empty());
    } catch (LodestoneException e) {
      return new KeptMachine(
          machine,
          files,
          Optional.empty(),
          e.remedies().contains(RecoveryRemedy.RESTORE_BY_HAND)
              ? Optional.empty()
              : Optional.of(new StartProblem(FailureText.reason(e), e.hint())));
    }
  }

  private static Installation find(Machine machine, List<String> peerUrls)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine).forCluster(peerUrls);
    // Earlier agents kept no package's unit, but a migration's drop-in sets the member up.
    boolean onlyDropIn =
        finder.all().isEmpty() && machine.find("/etc/systemd/system/etcd.service.d").isPresent();
    return finder.findMemberOrControlPlane(
        onlyDropIn ? Optional.of("etcd.service") : Optional.empty());
  }

  Optional<Installation> installation() {
    return start.map(StartCheck::installation);
  }

  /** Whether the machine runs this member, or its name or settings show that it is meant to. */
  boolean belongsTo(MemberSpec member) {
    if (installation().filter(Installation::hasMember).isPresent()) {
      return runs(member);
    }
    return (start.isEmpty() && isNamedLike(member))
        || files.stream()
            .flatMap(file -> ADVERTISED.matcher(file.text()).results())
            .flatMap(setting -> Splitter.on(',').splitToStream(setting.group(1)))
            .anyMatch(member.peerUrls()::contains);
  }

  private boolean isNamedLike(MemberSpec member) {
    // k3s and RKE2 add eight digits to the host's name.
    String host = Pattern.quote(machine.hostName().replaceFirst("\\..*", "")) + "(\\.[^:]*)?";
    return member.name().matches("(?i)" + host + "(-[0-9a-f]{8})?")
        || member.peerUrls().stream().anyMatch(url -> url.matches("(?i)\\w+://" + host + ":\\d+"));
  }

  boolean runs(MemberSpec member) {
    return installation()
        .filter(
            own ->
                own.name().filter(member.name()::equalsIgnoreCase).isPresent()
                    || !Collections.disjoint(own.peerUrls(), member.peerUrls()))
        .isPresent();
  }

  Optional<ApiServer> apiServer() throws IOException {
    return installation().isEmpty()
        ? Optional.empty()
        : ApiServer.of(machine, installation().get());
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

  List<String> neededPaths() throws IOException {
    Stream<String> access =
        installation().stream()
            .map(Installation::access)
            .flatMap(own -> Stream.of(own.caFile(), own.certificateFile(), own.keyFile()))
            .flatMap(Optional::stream);
    List<String> ofMember = start.isPresent() ? start.get().requiredFiles() : List.of();
    return Streams.concat(access, ofMember.stream(), FileReferences.required(files).stream())
        .map(path -> Path.of(path).normalize().toString())
        .distinct()
        .sorted()
        .toList();
  }

  List<String> missingPaths() throws IOException {
    return neededPaths().stream()
        .filter(path -> files.stream().noneMatch(file -> file.path().equals(path)))
        .toList();
  }

  List<StartProblem> settingsProblems() throws IOException {
    try {
      return start.isPresent() ? start.get().settingsProblems() : List.of();
    } catch (LodestoneException e) {
      return List.of(new StartProblem(FailureText.reason(e), e.hint()));
    }
  }

  /** Checks the certificates in use. Others, such as rotated ones, may have expired. */
  RehearsalCheck checkCertificates(Instant now) throws IOException {
    List<String> needed = neededPaths();
    return new CertificateCheck(now)
        .run(
            "certificates of " + machine.hostName(),
            files.stream().filter(file -> needed.contains(file.path())).toList(),
            installation().map(Installation::access));
  }
}
