package io.lodestone.restore.machine.find;

import com.google.common.base.Joiner;
import io.lodestone.api.LodestoneException;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Stops an old member for good. Its data stay. Stateless. */
public final class MemberRetirement {
  private MemberRetirement() {}

  /** Stops and disables the machine's member, unless {@code inUse} has one of its peer URLs. */
  public static void retire(Machine machine, Optional<String> unit, List<String> inUse)
      throws IOException, InterruptedException {
    InstallationFinder finder = new InstallationFinder(machine);
    if (unit.isEmpty()) {
      // The backed-up member, or the one left after an earlier attempt, may be another cluster's.
      List<MemberDescription> members = finder.all();
      boolean hasRetired =
          Platforms.all().stream().anyMatch(platform -> platform.hasRetiredMember(machine));
      if (members.size() > (hasRetired ? 0 : 1)) {
        throw new InvalidConfigException(
                machine.hostName()
                    + " has several members: "
                    + Joiner.on(", ").join(members)
                    + (hasRetired ? ", and a retired one" : ""),
                "choose one of them")
            .remediedBy(RecoveryRemedy.NAME_INSTALLATION);
      }
    }
    if (finder.findsOnlyRetired(unit)) {
      return;
    }
    Installation installation = finder.find(unit);
    if (!Collections.disjoint(installation.peerUrls(), inUse)) {
      throw new LodestoneException(
          "the member on " + machine.hostName() + " belongs to the new cluster",
          "list only the hosts of the old members");
    }
    Platforms.of(installation).retire(machine, installation);
  }
}
