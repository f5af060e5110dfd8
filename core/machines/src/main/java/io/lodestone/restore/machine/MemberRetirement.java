package io.lodestone.restore.machine;

import io.lodestone.api.LodestoneException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Stops an old member for good, over a command such as ssh. Its data stay. Stateless. */
public final class MemberRetirement {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private MemberRetirement() {}

  /**
   * Runs {@code command}, which calls {@link MemberReceiver#serve} on {@code host}.
   *
   * @param inUse the peer URLs of the members that must keep running
   */
  public static void request(String host, List<String> command, List<String> inUse)
      throws IOException, InterruptedException {
    try (MemberHost receiver = MemberHost.PROTOCOL.connect(host, command, TIMEOUT)) {
      receiver.retire(inUse);
    } catch (LodestoneException e) {
      throw new LodestoneException(
          "the old member on " + host + " could not be stopped (" + e.getMessage() + ")",
          e.hint(),
          e);
    }
  }

  /** Stops and disables the machine's member, unless {@code inUse} has one of its peer URLs. */
  public static void retire(Machine machine, Optional<String> unit, List<String> inUse)
      throws IOException, InterruptedException {
    Installation installation = new InstallationFinder(machine).find(unit);
    if (!Collections.disjoint(installation.peerUrls(), inUse)) {
      throw new LodestoneException(
          "the member on " + machine.hostName() + " belongs to the new cluster",
          "list only the hosts of the old members");
    }
    installation.platform().retire(machine, installation);
  }
}
