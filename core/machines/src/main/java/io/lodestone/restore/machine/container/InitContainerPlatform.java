package io.lodestone.restore.machine.container;

import io.lodestone.restore.machine.ContainerService;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.Operation;
import io.lodestone.restore.machine.etcd.EtcdLaunch;
import io.lodestone.restore.machine.platform.MachineScan;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * etcd in a container that starts after this program's, on the same volume. It cannot be found:
 * this program's variables describe it.
 */
public final class InitContainerPlatform implements Platform {
  public static MemberDescription fromVariables(Machine machine, Map<String, String> variables)
      throws IOException, InterruptedException {
    Installation.Kind kind = Installation.Kind.CONTAINER;
    MemberDescription member =
        MemberDescription.of(
            machine,
            kind,
            kind.toString(),
            new EtcdLaunch(List.of(), variables, Optional.empty(), "/"),
            UnaryOperator.identity(),
            new ContainerService());
    if (!member.installation().dataDirectory().startsWith("/")) {
      throw new InvalidConfigException(
          "ETCD_DATA_DIR is not set to an absolute path",
          "give this container etcd's settings as ETCD_* variables");
    }
    return member;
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
  public Optional<String> stepsByHand(Operation operation) {
    return Optional.of(
        switch (operation) {
          case RECOVER_FROM_OWN_DATA, MAP_HOSTS ->
              "stop etcd's container, restore its data directory, and start it again";
          case REJOIN, AUTO_REPAIR -> "run the repair in a container that starts before etcd's";
          case MIGRATE, INSTALL -> "migrate it by its endpoints, or with the operator";
        });
  }

  @Override
  public boolean hasOnlyDataVolume() {
    return true;
  }
}
