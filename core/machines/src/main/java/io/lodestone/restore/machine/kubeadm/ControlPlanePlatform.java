package io.lodestone.restore.machine.kubeadm;

import io.lodestone.restore.machine.ExternalEtcd;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.machine.controlplane.ControlPlane;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.etcd.EtcdSettings;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A Kubernetes control plane whose etcd is on other machines. It has no member. */
public final class ControlPlanePlatform implements Platform {
  /** Not /var/lib/etcd, where a retired member's data must stay as they are. */
  public static final String NO_DATA = "/var/lib/lodestone-recover/no-member";

  /** Empty unless the machine has an API server that needs no member beside it. */
  public static Optional<Installation> find(Machine machine)
      throws IOException, InterruptedException {
    if (machine.find(StaticPod.manifestOf("etcd")).isPresent()) {
      return Optional.empty();
    }
    List<Service> services = ControlPlane.services(machine);
    EtcdSettings flags =
        new EtcdSettings(ApiServer.among(machine, services).map(ApiServer::flags).orElse(Map.of()));
    List<String> endpoints = flags.list("etcd-servers");
    if (!EtcdTopology.areExternal(endpoints)) {
      return Optional.empty();
    }
    return Optional.of(
        new Installation(
            Installation.Kind.EXTERNAL,
            Optional.empty(),
            List.of(),
            NO_DATA,
            Optional.empty(),
            Optional.empty(),
            new Installation.ClientAccess(
                endpoints.get(0),
                flags.get("etcd-cafile"),
                flags.get("etcd-certfile"),
                flags.get("etcd-keyfile"),
                false),
            new ExternalEtcd(endpoints),
            services));
  }

  @Override
  public List<String> names(MachineScan scan) {
    return List.of();
  }

  @Override
  public MemberDescription describe(MachineScan scan, String name) {
    throw new IllegalArgumentException("no such member: " + name);
  }

  @Override
  public List<String> knownFiles(Machine machine) {
    return List.of("/etc/kubernetes/{*.conf,ssl}", "/etc/systemd/system/kube-*");
  }

  @Override
  public Optional<String> stepsByHand(Operation operation) {
    return switch (operation) {
      case RECOVER_FROM_OWN_DATA, MAP_HOSTS -> Optional.empty();
      case REJOIN, AUTO_REPAIR, MIGRATE, INSTALL -> Optional.of("do that on the machines of etcd");
    };
  }

  @Override
  public boolean hasNodeRole() {
    return true;
  }

  @Override
  public Optional<Installation> controlPlane(MachineScan scan)
      throws IOException, InterruptedException {
    return find(scan.machine());
  }
}
