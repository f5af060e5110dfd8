package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Stops an old member for good, over a command such as ssh. Its data stay. Stateless. */
public final class MemberRetirement {
  private static final long TIMEOUT_MINUTES = 5;

  private MemberRetirement() {}

  /**
   * Runs {@code command}, which calls {@link #retire} on {@code host}. Its errors go to ours.
   *
   * @param inUse the peer URLs of the members that must keep running
   */
  public static void request(String host, List<String> command, List<String> inUse)
      throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      try {
        try (OutputStream out = process.getOutputStream()) {
          out.write(String.join("\n", inUse).getBytes(StandardCharsets.UTF_8));
        }
        if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
          throw new IOException("the remote command has failed");
        }
      } finally {
        process.destroy();
      }
    } catch (IOException e) {
      throw new LodestoneException(
              "the old member on " + host + " could not be stopped; see the migration's output",
              "check that it is reachable over ssh, and runs this release of Lodestone as root; then try again",
              e)
          .remediedBy(RecoveryRemedy.NAME_REMOTE_COMMAND);
    }
  }

  /** Stops and disables the machine's member, unless {@code in} lists one of its peer URLs. */
  public static void retire(Machine machine, Optional<String> unit, InputStream in)
      throws IOException, InterruptedException {
    retire(machine, unit, new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
  }

  /** The same, with the peer URLs of the members that must keep running. */
  public static void retire(Machine machine, Optional<String> unit, List<String> inUse)
      throws IOException, InterruptedException {
    Installation installation = new InstallationFinder(machine).find(unit);
    if (!Collections.disjoint(installation.peerUrls(), inUse)) {
      throw new LodestoneException(
          "the member on " + machine.hostName() + " belongs to the new cluster",
          "list only the hosts of the old members");
    }
    if (installation.kind() != Installation.Kind.SYSTEMD
        || !(installation.member() instanceof SystemdService service)) {
      throw new LodestoneException(
          "the member on " + machine.hostName() + " is not a systemd unit that runs etcd",
          "stop the old members with a retire command");
    }
    machine.run("systemctl", "disable", "--", service.unit()).requireSuccess();
    service.stop(machine);
  }
}
