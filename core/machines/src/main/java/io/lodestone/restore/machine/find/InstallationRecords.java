package io.lodestone.restore.machine.find;

import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.docker.DockerService;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.platform.InstallationRecord;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.UnitComparison;
import io.lodestone.restore.root.RootFiles;
import java.io.IOException;
import java.util.Optional;

/** Makes the {@link InstallationRecord} of a running member. Stateless. */
public final class InstallationRecords {
  private InstallationRecords() {}

  /** Records that a member belongs to a backed-up cluster. Writes only if something has changed. */
  public static void save(Machine machine, MemberDescription member, String clusterId)
      throws IOException, InterruptedException {
    RootFiles.createOpenDirectories(machine.resolve("/var/lib"));
    RootFiles.createDirectories(machine.resolve(InstallationRecord.FOLDER));
    Installation installation = member.installation();
    Optional<UnitComparison> mismatch = UnitComparison.mismatchOf(machine, member);
    EtcdLaunch launch = mismatch.map(UnitComparison::seen).orElse(member.launch());
    InstallationRecord present =
        new InstallationRecord(
            member.name(),
            installation.kind(),
            machine.hostName(),
            clusterId,
            member.observed() || mismatch.isPresent(),
            installation.dataDirectory(),
            installation.walDirectory(),
            launch.command(),
            EtcdSettings.ownVariables(launch.variables()).entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .sorted()
                .toList(),
            launch.user(),
            launch.workingDirectory(),
            InstallationRecord.digests(
                machine, Platforms.of(installation).recordStartFiles(machine, member)),
            installation.member() instanceof DockerService service
                ? Optional.of(service.container())
                : Optional.empty());
    present.write(machine);
  }
}
