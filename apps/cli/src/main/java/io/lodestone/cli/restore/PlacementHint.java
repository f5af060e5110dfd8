package io.lodestone.cli.restore;

import static io.lodestone.cli.restore.RestoreTargetOptions.quoted;

import com.google.common.collect.Iterables;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.ShellWords;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.platform.MemberDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/**
 * Says what to run if an etcd with a fixed data directory would start beside the restored data.
 * Immutable.
 *
 * @param root the value of {@code --data-dir}
 * @param written the data directories by member name
 */
@NullMarked
record PlacementHint(Path root, Map<String, Path> written) {
  List<String> lines(Machine machine, List<MemberDescription> installed) {
    List<Path> restored = written.values().stream().map(PlacementHint::real).toList();
    List<MemberDescription> near =
        installed.stream()
            .filter(
                member ->
                    dataOf(machine, member).startsWith(real(root))
                        || real(root).startsWith(dataOf(machine, member)))
            .toList();
    if (near.stream().anyMatch(member -> restored.contains(dataOf(machine, member)))) {
      return List.of();
    }
    if (!near.isEmpty()) {
      MemberDescription member = near.get(0);
      return List.of(
          "warning: "
              + member.installation().member().describe()
              + " uses "
              + quoted(dataOf(machine, member))
              + ", so it would start without the restored data",
          "hint:  run this instead, with the same source and point: sudo lodestone recover --installation "
              + ShellWords.quote(member.name()));
    }
    if (written.containsValue(root)) {
      return List.of();
    }
    String rerun =
        "stop it, move everything out of that directory, and repeat this command with --name "
            + (written.size() == 1
                ? ShellWords.quote(Iterables.getOnlyElement(written.keySet()))
                : "NAME");
    return Files.exists(root.resolve("member/snap"))
        ? List.of(
            "warning: "
                + quoted(root)
                + " is the data directory of an etcd, which would start without the restored data",
            "hint:  " + rerun)
        : List.of("hint:  if your etcd is set up to use " + quoted(root) + " itself, " + rerun);
  }

  /** Never fails a restore, since the general hint covers a member that cannot be found. */
  static List<MemberDescription> membersOn(Machine machine) throws InterruptedException {
    try {
      return new InstallationFinder(machine).all();
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(PlacementHint.class)
          .atDebug()
          .setCause(e)
          .log("cannot look for this machine's members");
      return List.of();
    }
  }

  private static Path dataOf(Machine machine, MemberDescription member) {
    return real(machine.resolve(member.installation().dataDirectory()));
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.toAbsolutePath().normalize(); // A lost data directory does not exist.
    }
  }
}
