package io.lodestone.restore.machine.controlplane;

import com.google.common.collect.Lists;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.units.SystemdService;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds, stops and starts the services of Kubernetes that depend on a member. Stateless. */
public final class ControlPlane {
  private static final List<String> PROGRAMS =
      List.of("kube-apiserver", "kube-controller-manager", "kube-scheduler");

  private ControlPlane() {}

  /** Returns the machine's control plane, in the order in which it starts. */
  public static List<Service> services(Machine machine) throws IOException, InterruptedException {
    List<Service> services = new ArrayList<>();
    for (String program : PROGRAMS) {
      String unit = UnitFile.withSuffix(program);
      if (machine.find(StaticPod.manifestOf(program)).isPresent()) {
        services.add(StaticPod.found(machine, program, List.of()));
      } else if (UnitFile.read(machine, unit).isPresent()) {
        services.add(SystemdService.found(machine, unit, Optional.empty()));
      }
    }
    return services;
  }

  /** Where a file must be put back so that it starts nothing yet. */
  public static String placeWhileStopped(Installation installation, String path) {
    for (StaticPod pod : podsAmong(installation.services())) {
      if (StaticPod.manifestOf(pod.program()).equals(path)) {
        return pod.stoppedManifest();
      }
    }
    return path;
  }

  /** Stops the member's dependents. */
  public static void stop(Machine machine, Installation installation)
      throws IOException, InterruptedException {
    StaticPod.stopAll(machine, podsAmong(installation.dependents()));
    for (Service service : Lists.reverse(installation.dependents())) {
      service.stop(machine);
    }
  }

  /** Starts the member's dependents, and waits this long for the API server if there is one. */
  public static void start(Machine machine, Installation installation, Duration timeout)
      throws IOException, InterruptedException {
    StaticPod.startAll(machine, podsAmong(installation.dependents()));
    for (Service dependent : installation.dependents()) {
      dependent.start(machine);
    }
    Optional<ApiServer> server = ApiServer.of(machine, installation);
    if (server.isPresent()) {
      server.get().awaitReady(machine, timeout);
    }
  }

  /** The kubelet takes seconds to react, so these are stopped and started together. */
  private static List<StaticPod> podsAmong(List<Service> services) {
    return services.stream()
        .filter(StaticPod.class::isInstance)
        .map(StaticPod.class::cast)
        .toList();
  }
}
