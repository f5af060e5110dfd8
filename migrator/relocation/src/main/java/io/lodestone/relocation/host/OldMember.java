package io.lodestone.relocation.host;

import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.plan.V2Checks;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.InstallationFinder;
import io.lodestone.restore.machine.Issuer;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberRetirement;
import io.lodestone.restore.machine.PemContents;
import io.lodestone.restore.machine.RemoteProgram;
import io.lodestone.restore.machine.StaticPod;
import io.lodestone.restore.machine.SystemdService;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The member that a migration replaces on this machine. Immutable. */
public final class OldMember {
  private static final String RETIRED_MANIFEST = "/etc/kubernetes/lodestone-retired/etcd.yaml";
  private static final Pattern TOKEN_KEY = Pattern.compile("\\b(pub|priv)-key=([^,]+)");

  /** The files that all members share, and their names on a new machine. */
  static final Map<String, String> SHARED_FILES =
      Map.of(
          "trusted-ca-file",
          "ca.crt",
          "peer-trusted-ca-file",
          "peer-ca.crt",
          "client-crl-file",
          "client.crl",
          "peer-crl-file",
          "peer.crl");

  private final Machine machine;

  /**
   * What a new member inherits. Prints without its secrets.
   *
   * @param settings by flag; those that name shared files have the paths of a new machine
   * @param unitOptions what its systemd unit sets beside those; a new member does not get them
   * @param sharedFiles their content in Base64, by name
   * @param certificates in PEM, by flag
   */
  public record Facts(
      boolean kubeadm,
      String hostName,
      String name,
      boolean repairsItself,
      boolean runsAgentOfOtherBuild,
      Map<String, String> settings,
      Map<String, String> unitOptions,
      Map<String, String> sharedFiles,
      Map<String, String> certificates) {
    @Override
    public String toString() {
      return name;
    }
  }

  OldMember(Machine machine) {
    this.machine = machine;
  }

  Facts facts() throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    Installation member = finder.find(Optional.empty());
    if (member.kind() != Installation.Kind.KUBEADM && member.kind() != Installation.Kind.SYSTEMD) {
      throw new LodestoneException(
          "this member is set up by "
              + member.kind()
              + ", not by kubeadm or as a systemd unit that runs etcd",
          "migrate it with a start command and a cutover command");
    }
    Map<String, String> settings = new TreeMap<>(finder.settings(member));
    Map<String, String> shared = new TreeMap<>();
    Map<String, String> certificates = new TreeMap<>();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      String name = SHARED_FILES.get(setting.getKey());
      if (name != null) {
        shared.put(name, encoded(finder.file(member, setting.getValue())));
        setting.setValue(NewMember.PKI + name);
      } else if (setting.getKey().matches("(peer-)?cert-file")) {
        certificates.put(
            setting.getKey(),
            PemContents.pem(PemFiles.certificates(finder.file(member, setting.getValue()))));
      } else if (setting.getKey().equals("auth-token")) {
        for (MatchResult key : TOKEN_KEY.matcher(setting.getValue()).results().toList()) {
          shared.put("jwt." + key.group(1), encoded(finder.file(member, key.group(2))));
        }
        setting.setValue(
            TOKEN_KEY.matcher(setting.getValue()).replaceAll("$1-key=" + NewMember.PKI + "jwt.$1"));
      }
    }
    return new Facts(
        member.kind() == Installation.Kind.KUBEADM,
        machine.hostName(),
        member.name().orElseThrow(),
        machine.list("/etc/systemd/system").stream()
            .anyMatch(unit -> unit.startsWith("lodestone-repair")),
        runsAgentOfOtherBuild(),
        settings,
        member.member() instanceof SystemdService unit
            ? Maps.filterKeys(unit.options(machine), name -> !name.matches("ETCD(CTL)?_.*"))
            : Map.of(),
        shared,
        certificates);
  }

  PreflightCheck checkV2Data() throws IOException, InterruptedException {
    Installation member = new InstallationFinder(machine).find(Optional.empty());
    Path data = machine.resolve(member.dataDirectory()).resolve("member");
    Path wal = member.walDirectory().map(machine::resolve).orElse(data.resolve("wal"));
    return V2Checks.ofFiles(machine.hostName(), data.resolve("snap"), wal);
  }

  private boolean runsAgentOfOtherBuild() throws IOException {
    String own =
        "-Dlodestone.launcher=" + RemoteProgram.ownLauncher().map(Path::toString).orElse("");
    return !machine
        .processes("java", List.of(own))
        .containsAll(machine.processes("java", List.of("backup", "agent")));
  }

  private static String encoded(Path file) throws IOException {
    return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
  }

  Issuer issuer() throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    Installation member = finder.find(Optional.empty());
    return Issuer.on(
        machine,
        Stream.of("trusted-ca-file", "peer-trusted-ca-file")
            .flatMap(flag -> finder.setting(member, flag).stream())
            .distinct()
            .map(path -> finder.file(member, path))
            .toList());
  }

  boolean isStaticPod() {
    return Files.exists(manifest());
  }

  private Path manifest() {
    return machine.resolve(StaticPod.manifestOf("etcd"));
  }

  /** Keeps the member from starting again. Its data stay. */
  void retire(List<String> newPeerUrls) throws IOException, InterruptedException {
    Path retired = machine.resolve(RETIRED_MANIFEST);
    if (isStaticPod()) {
      Files.createDirectories(DurableFiles.parent(retired));
      MachineFiles.move(manifest(), retired);
    } else if (Files.notExists(retired)) {
      MemberRetirement.retire(machine, Optional.empty(), newPeerUrls);
    }
  }
}
