package io.lodestone.backup.status;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.backup.config.NamedCluster;
import io.lodestone.backup.status.BackupStatus.Remark;
import io.lodestone.restore.machine.InstalledRepair;
import io.lodestone.restore.machine.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Warns of automatic repairs that are installed on a machine, but would not run. Stateless. */
@NullMarked
public final class BrokenRepairs {
  private BrokenRepairs() {}

  public static List<Remark> on(Machine machine) throws InterruptedException {
    List<Remark> warnings = new ArrayList<>();
    try {
      for (InstalledRepair repair : InstalledRepair.on(machine)) {
        check(repair).ifPresent(warnings::add);
      }
    } catch (IOException e) {
      warnings.add(
          new Remark(
              "cannot test automatic repair: " + FailureText.of(e),
              "run this as root, and check that file",
              List.of()));
    }
    return warnings;
  }

  private static Optional<Remark> check(InstalledRepair repair)
      throws IOException, InterruptedException {
    try {
      repair.requireWorking(BrokenRepairs::requireSettings);
      return Optional.empty();
    } catch (LodestoneException e) {
      String text =
          "automatic repair of "
              + repair.etcdUnit()
              + " is installed but broken: "
              + e.getMessage();
      return Optional.of(new Remark(text, e.hint(), e.remedies()));
    }
  }

  private static List<String> requireSettings(
      Path file, Optional<String> cluster, Map<String, String> variables) {
    NamedCluster settings = NamedCluster.read(file, cluster, variables);
    String unused = settings.repositoryAddress();
    return settings.endpoints();
  }
}
