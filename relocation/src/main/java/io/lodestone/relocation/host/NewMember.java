package io.lodestone.relocation.host;

import io.lodestone.api.LodestoneException;
import io.lodestone.backup.setup.LocalCluster;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.certificates.PemContents;
import io.lodestone.restore.machine.etcd.EtcdProgram;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.find.Platforms;
import io.lodestone.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The member that a migration adds on this machine. Immutable. */
public final class NewMember {
  private final Machine machine;

  /**
   * What the machine has.
   *
   * @param certificates those in {@link MemberInstaller#PKI} that have their key beside them, in
   *     PEM, by file name
   * @param unitOptions the tuning that its service manager gives the member
   */
  public record Facts(
      String hostName,
      String etcdVersion,
      MemberInstaller.State state,
      Map<String, String> certificates,
      Map<String, String> unitOptions) {}

  NewMember(Machine machine) {
    this.machine = machine;
  }

  MemberInstaller installer() throws IOException, InterruptedException {
    return Platforms.installerOn(machine);
  }

  Facts facts() throws IOException, InterruptedException {
    MemberInstaller installer = installer();
    Path etcd = installer.program();
    Map<String, String> certificates = new TreeMap<>();
    for (String name : List.of("server", "peer")) {
      Path certificate = machine.resolve(MemberInstaller.PKI + name + ".crt");
      if (Files.exists(certificate) && Files.exists(certificate.resolveSibling(name + ".key"))) {
        certificates.put(name + ".crt", PemContents.pem(PemFiles.certificates(certificate)));
      }
    }
    return new Facts(
        machine.hostName(),
        EtcdProgram.version(etcd, List.of())
            .orElseThrow(
                () ->
                    new LodestoneException(
                        etcd + " --version has failed",
                        "install an etcd that is built for this machine")),
        installer.state(),
        certificates,
        installer.serviceOptions());
  }

  void requireVacant(String name) throws IOException, InterruptedException {
    MemberInstaller installer = installer();
    installer.requireVacant(name);
    requireUnused(installer);
  }

  /** Debian's package starts an empty cluster of one, which may be stopped. */
  private void requireUnused(MemberInstaller installer) throws IOException, InterruptedException {
    if (!installer.state().active()) {
      return;
    }
    String running = new InstallationFinder(machine).describe(Optional.empty()).name();
    String hint = "if nothing needs it, stop " + running + " there";
    try (EtcdConnection etcd =
        EtcdConnection.open(LocalCluster.find(machine, Optional.empty()).member())) {
      if (etcd.revision() == 1 && etcd.memberList().size() == 1) {
        return;
      }
    } catch (LodestoneException e) {
      throw new LodestoneException(
          running + " is running, and may be in use: " + e.getMessage(), hint, e);
    }
    throw new LodestoneException(running + " is running, and has data or other members", hint);
  }

  void install(String name, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException {
    MemberInstaller installer = installer();
    if (!installer.isInstalled()) {
      requireUnused(installer);
    }
    installer.install(name, variables, files, old);
  }
}
