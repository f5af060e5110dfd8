package io.lodestone.restore.machine;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the platforms by the names under which journals store them. */
public final class Platforms {
  private Platforms() {}

  static Platform of(Installation.Kind kind) {
    return switch (kind) {
      case KUBEADM -> new StaticPodPlatform();
      case SYSTEMD -> new SystemdPlatform();
      case K3S -> new RancherPlatform(kind, Optional.empty());
      case RKE2 -> new RancherPlatform(kind, Optional.of("rke2-killall.sh"));
      case K0S -> new K0sPlatform();
      case STORE -> new StorePlatform();
      case CONTAINER -> new InitContainerPlatform();
      case EXTERNAL -> new ControlPlanePlatform();
    };
  }

  public static List<Platform> all() {
    return Stream.of(Installation.Kind.values()).map(Platforms::of).toList();
  }
}
