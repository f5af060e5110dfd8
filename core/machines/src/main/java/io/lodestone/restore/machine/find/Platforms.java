package io.lodestone.restore.machine.find;

import com.fasterxml.jackson.databind.module.SimpleModule;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.ExternalEtcd;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.container.InitContainerPlatform;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.distribution.K0sPlatform;
import io.lodestone.restore.machine.distribution.RancherPlatform;
import io.lodestone.restore.machine.docker.DockerPlatform;
import io.lodestone.restore.machine.docker.DockerService;
import io.lodestone.restore.machine.kubeadm.ControlPlanePlatform;
import io.lodestone.restore.machine.kubeadm.StaticPodPlatform;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.store.StorePlatform;
import io.lodestone.restore.machine.systemd.SystemdPlatform;
import io.lodestone.restore.machine.systemd.UnitInstaller;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the platforms by the names under which journals store them. */
public final class Platforms {
  private Platforms() {}

  public static Platform of(Installation.Kind kind) {
    return switch (kind) {
      case KUBEADM -> new StaticPodPlatform();
      case SYSTEMD -> new SystemdPlatform();
      case K3S -> new RancherPlatform(kind, Optional.empty());
      case RKE2 -> new RancherPlatform(kind, Optional.of("rke2-killall.sh"));
      case K0S -> new K0sPlatform();
      case STORE -> new StorePlatform();
      case CONTAINER -> new InitContainerPlatform();
      case EXTERNAL -> new ControlPlanePlatform();
      case DOCKER -> new DockerPlatform();
    };
  }

  public static Platform of(Installation installation) {
    return of(installation.kind());
  }

  /** Fails with the steps by hand unless the member's platform supports this. */
  public static void require(Installation installation, Operation operation) {
    if (!of(installation).supports(operation)) {
      throw of(installation).refusal(installation, operation);
    }
  }

  /** Returns what a mapper needs to read a {@link Service}. */
  public static SimpleModule serviceTypes() {
    return new SimpleModule("services")
        .registerSubtypes(
            DockerService.class, ExternalEtcd.class, StaticPod.class, SystemdService.class);
  }

  public static List<Platform> all() {
    return Stream.of(Installation.Kind.values()).map(Platforms::of).toList();
  }

  /**
   * Returns what sets up a new member on a machine. One without any member gets a systemd unit.
   * Fails with a hint if that is not possible.
   */
  public static MemberInstaller installerOn(Machine machine)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    List<MemberDescription> members = finder.all();
    if (members.isEmpty() && !UnitFile.names(machine).contains(UnitInstaller.OWN_UNIT)) {
      return UnitInstaller.onBareMachine(machine);
    }
    if (members.size() > 1) {
      throw new LodestoneException(
          machine.hostName() + " already has several members: " + members,
          "use a machine without a member");
    }
    MemberDescription present = finder.describe(Optional.empty());
    return Platforms.of(present.installation()).installer(machine, present);
  }
}
