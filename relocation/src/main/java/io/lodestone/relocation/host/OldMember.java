package io.lodestone.relocation.host;

import io.lodestone.backup.setup.RepairMove;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.plan.V2Checks;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.MemberNetwork;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.certificates.Issuer;
import io.lodestone.restore.machine.certificates.PemContents;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.MemberRetirement;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.restore.machine.os.StablePaths;
import io.lodestone.restore.machine.platform.MemberDescription;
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

  private static final Pattern TOKEN_KEY = Pattern.compile("\\b(pub|priv)-key=([^,]+)");

  /** The files that all members share, and their names on a new machine. */
  private static final Map<String, String> SHARED_FILES =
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
  private final ClusterRef cluster;

  /**
   * What a new member inherits. Prints without its secrets.
   *
   * @param installation its unit or container
   * @param settings by flag; those that name shared files have the paths of a new machine
   * @param unitOptions what its service manager sets beside those; a new member gets few of them
   * @param hardening those among them that it does get
   * @param sharedFiles their content in Base64, by name
   * @param certificates in PEM, by flag
   */
  public record Facts(
      String installation,
      String hostName,
      String name,
      boolean repairsItself,
      boolean runsAgentOfOtherBuild,
      Map<String, String> settings,
      Map<String, String> unitOptions,
      Hardening hardening,
      Map<String, String> sharedFiles,
      Map<String, String> certificates) {
    @Override
    public String toString() {
      return name;
    }
  }

  OldMember(Machine machine, ClusterRef cluster) {
    this.machine = machine;
    this.cluster = cluster;
  }

  private InstallationFinder finder() {
    return new InstallationFinder(machine).forCluster(cluster.urls());
  }

  /** Whether a member of this machine has one of the cluster's URLs. */
  boolean hasClusterUrl() throws IOException, InterruptedException {
    return !finder().allInCluster().isEmpty();
  }

  Facts facts() throws IOException, InterruptedException {
    InstallationFinder finder = finder();
    MemberDescription description = finder.describe(cluster.installation());
    Installation member = description.installation();
    Platforms.require(member, Operation.MIGRATE);
    Map<String, String> settings = new TreeMap<>(finder.settings(member));
    Map<String, String> shared = new TreeMap<>();
    Map<String, String> certificates = new TreeMap<>();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      String name = SHARED_FILES.get(setting.getKey());
      if (name != null) {
        shared.put(name, encoded(finder.file(member, setting.getValue())));
        setting.setValue(MemberInstaller.PKI + name);
      } else if (setting.getKey().matches("(peer-)?cert-file")) {
        certificates.put(
            setting.getKey(),
            PemContents.pem(PemFiles.certificates(finder.file(member, setting.getValue()))));
      } else if (setting.getKey().equals("auth-token")) {
        for (MatchResult key : TOKEN_KEY.matcher(setting.getValue()).results().toList()) {
          shared.put("jwt." + key.group(1), encoded(finder.file(member, key.group(2))));
        }
        setting.setValue(
            TOKEN_KEY
                .matcher(setting.getValue())
                .replaceAll("$1-key=" + MemberInstaller.PKI + "jwt.$1"));
      }
    }
    return new Facts(
        description.name(),
        machine.hostName(),
        member.name().orElseThrow(),
        new RepairMove(machine, member).isOn(),
        runsAgentOfOtherBuild(),
        settings,
        Platforms.of(member).serviceOptions(machine, member),
        Platforms.of(member).hardening(machine, member),
        shared,
        certificates);
  }

  PreflightCheck checkV2Data() throws IOException, InterruptedException {
    Installation member = finder().find(cluster.installation());
    Path data = machine.resolve(member.dataDirectory()).resolve("member");
    Path wal = member.walDirectory().map(machine::resolve).orElse(data.resolve("wal"));
    return V2Checks.ofFiles(machine.hostName(), data.resolve("snap"), wal);
  }

  private boolean runsAgentOfOtherBuild() throws IOException {
    String own = "-Dlodestone.launcher=" + StablePaths.ownLauncher().map(Path::toString).orElse("");
    return !machine
        .processes("java", List.of(own))
        .containsAll(machine.processes("java", List.of("backup", "agent")));
  }

  private static String encoded(Path file) throws IOException {
    return Base64.getEncoder().encodeToString(Files.readAllBytes(file));
  }

  Issuer issuer() throws IOException, InterruptedException {
    InstallationFinder finder = finder();
    Installation member = finder.find(cluster.installation());
    return Issuer.on(
        machine,
        Stream.of("trusted-ca-file", "peer-trusted-ca-file")
            .flatMap(flag -> finder.setting(member, flag).stream())
            .distinct()
            .map(path -> finder.file(member, path))
            .toList());
  }

  Optional<MemberNetwork> ownNetwork() throws IOException, InterruptedException {
    MemberDescription member = finder().describe(cluster.installation());
    return Platforms.of(member.installation()).ownNetwork(machine, member);
  }

  List<PreflightCheck> checkRetirement() throws IOException, InterruptedException {
    Installation member = finder().find(cluster.installation());
    return Platforms.of(member).planRetirement(machine, member).stream()
        .map(effect -> PreflightCheck.warning("old members", effect.text(), effect.hint()))
        .toList();
  }

  /** Keeps the member from starting again, also through a repair. Its data stay. */
  void retire(List<String> newPeerUrls) throws IOException, InterruptedException {
    if (!hasClusterUrl()
        && Platforms.all().stream().anyMatch(platform -> platform.hasRetiredMember(machine))) {
      return;
    }
    MemberDescription member = finder().describe(cluster.installation());
    RepairMove repair = new RepairMove(machine, member.installation());
    // A repeated call may no longer find the member.
    repair.pauseRecord().delete();
    MemberRetirement.retire(machine, Optional.of(member.name()), newPeerUrls);
    repair.turnOff();
  }
}
