package io.lodestone.backup.setup;

import io.lodestone.backup.config.NamedCluster;
import io.lodestone.restore.machine.StartHook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Turns automatic repair on, with the settings of the agent. Stateless. */
@NullMarked
public final class RepairService {
  private RepairService() {}

  /**
   * Also saves the variables that the repository needs, unless an agent's unit has them already.
   */
  public static void install(StartHook hook, String cluster, Map<String, String> environment)
      throws IOException, InterruptedException {
    NamedCluster settings =
        NamedCluster.read(hook.agent().settings(), Optional.of(cluster), environment);
    if (Files.notExists(hook.agent().environmentFile())) {
      List<String> unused =
          ServiceEnvironment.save(hook.agent().environmentFile(), environment, settings.keyset());
    }
    hook.install(cluster);
  }
}
