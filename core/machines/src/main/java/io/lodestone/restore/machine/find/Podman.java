package io.lodestone.restore.machine.find;

import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.UnsupportedPlatformException;
import io.lodestone.restore.machine.platform.Platform;
import io.lodestone.restore.machine.units.UnitFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Recognizes etcd under Podman, which is no {@link Platform}, so that commands can say what to do
 * instead. Stateless.
 */
@NullMarked
public final class Podman {
  private static final String QUADLETS = "/etc/containers/systemd/";
  private static final Pattern RUNS_ETCD =
      Pattern.compile("(?m)^[^#\\n]*\\bpodman\\b.* (run|start) .*etcd|^Image *=.*etcd");
  private static final String STEPS_BY_HAND =
      "to back up, give 'lodestone init' the --endpoints and their TLS options."
          + " To recover, stop the container or its unit, move everything out of its data directory on this machine,"
          + " run 'lodestone restore' with that --data-dir and the member's --name, give the files to etcd's user, and start it."
          + " To migrate, give 'lodestone migrate init' the --endpoints and --to-endpoints instead of --hosts";

  private Podman() {}

  /** Whether etcd runs in one of Podman's containers, or a unit would start it in one. */
  public static boolean hasEtcd(Machine machine) throws IOException {
    for (long id : machine.processes("etcd", List.of())) {
      if (controlGroup(machine, id).contains("libpod")) {
        return true;
      }
    }
    for (String folder : List.of(QUADLETS, UnitFile.FOLDER)) {
      if (startsEtcd(machine, folder)) {
        return true;
      }
    }
    return false;
  }

  private static String controlGroup(Machine machine, long id) {
    try {
      return machine.text("/proc/" + id + "/cgroup").orElse("");
    } catch (IOException e) {
      return ""; // The process has ended since it was listed.
    }
  }

  private static boolean startsEtcd(Machine machine, String folder) throws IOException {
    for (String name : machine.list(folder)) {
      try {
        if (name.matches(".*\\.(service|container)")
            && RUNS_ETCD
                .matcher(machine.text(folder + name).orElse("").replace("\\\n", " "))
                .find()) {
          return true;
        }
      } catch (AccessDeniedException e) {
        // Only root reads this unit. The caller's general advice holds for it too.
      }
    }
    return false;
  }

  /** Fails with the steps by hand if Podman has an etcd, and no platform has a member. */
  public static void refuse(Machine machine) throws IOException, InterruptedException {
    if (hasEtcd(machine) && new InstallationFinder(machine).all().isEmpty()) {
      throw new UnsupportedPlatformException(
          "etcd on " + machine.hostName() + " runs under Podman, which is not supported",
          STEPS_BY_HAND);
    }
  }
}
