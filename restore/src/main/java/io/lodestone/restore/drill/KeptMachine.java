package io.lodestone.restore.drill;

import com.google.common.base.Splitter;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.StartProblem;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.machine.kept.FileReferences;
import io.lodestone.restore.machine.kept.NeededFiles;
import io.lodestone.restore.machine.kept.Shortfall;
import io.lodestone.restore.machine.kubeadm.EtcdTopology;
import io.lodestone.restore.member.ScratchRecovery;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * One machine's kept files, and how their recovery into a scratch root went. Immutable.
 *
 * @param recovery empty if the files alone set up nothing
 * @param failure why they set up nothing, unless they simply have no unit or manifest
 */
@NullMarked
record KeptMachine(
    NeededFiles needed, Optional<ScratchRecovery> recovery, Optional<StartProblem> failure) {
  /** The flag, variable or field with a member's own peer URLs. */
  private static final Pattern ADVERTISED =
      Pattern.compile("(?i)advertise[-_]peer[-_]urls[\"' =:]+([^\\s\"']+)");

  /**
   * @param peerUrls choose among several members of the machine
   */
  static KeptMachine recover(String host, List<KeptFile> kept, List<String> peerUrls, Path scratch)
      throws IOException, InterruptedException {
    List<KeptFile> files = EtcdTopology.withoutRetired(kept);
    try {
      ScratchRecovery recovery = ScratchRecovery.run(host, files, peerUrls, scratch);
      return new KeptMachine(recovery.needed(), Optional.of(recovery), Optional.empty());
    } catch (LodestoneException e) {
      Machine bare =
          new Machine(Files.createTempDirectory(scratch, "bare"), host, Optional.empty());
      return new KeptMachine(
          new NeededFiles(bare, files),
          Optional.empty(),
          e.remedies().contains(RecoveryRemedy.RESTORE_BY_HAND)
              ? Optional.empty()
              : Optional.of(new StartProblem(FailureText.reason(e), e.hint())));
    }
  }

  Machine machine() {
    return needed.machine();
  }

  private List<KeptFile> files() {
    return needed.kept();
  }

  Optional<Installation> installation() {
    return recovery.map(one -> one.start().installation());
  }

  /** Whether the machine runs this member, or its name or settings show that it is meant to. */
  boolean belongsTo(MemberSpec member) {
    if (installation().filter(Installation::hasMember).isPresent()) {
      // The file that is missing may be the one with the member's name.
      return runs(member) || (!recovery.orElseThrow().lacking().isEmpty() && isNamedLike(member));
    }
    return (recovery.isEmpty() && isNamedLike(member))
        || files().stream()
            .flatMap(file -> ADVERTISED.matcher(file.text()).results())
            .flatMap(setting -> Splitter.on(',').splitToStream(setting.group(1)))
            .anyMatch(member.peerUrls()::contains);
  }

  private boolean isNamedLike(MemberSpec member) {
    // k3s and RKE2 add eight digits to the host's name.
    String host = Pattern.quote(machine().hostName().replaceFirst("\\..*", "")) + "(\\.[^:]*)?";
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
        : ApiServer.of(machine(), installation().get());
  }

  /** Returns the scratch copy of a path as a manifest or unit writes it. */
  Optional<Path> copyOf(String written) {
    return FileReferences.among(files()).stream()
        .filter(reference -> reference.written().equals(written))
        .flatMap(reference -> machine().find(reference.path()).stream())
        .findFirst();
  }

  /** Returns the files that were in use, and would not come back. */
  List<Shortfall> lacking() throws IOException {
    return recovery.isPresent() ? recovery.get().lacking() : needed.shortfalls();
  }

  /** Checks the certificates in use. Others, such as rotated ones, may have expired. */
  RehearsalCheck checkCertificates(Instant now) throws IOException {
    Set<String> named = needed.named();
    return new CertificateCheck(now)
        .run(
            "certificates of " + machine().hostName(),
            files().stream().filter(file -> named.contains(file.path())).toList(),
            installation().map(Installation::access));
  }
}
