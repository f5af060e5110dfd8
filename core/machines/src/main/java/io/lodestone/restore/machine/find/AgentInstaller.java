package io.lodestone.restore.machine.find;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.restore.machine.platform.MemberDescription;
import io.lodestone.restore.machine.systemd.UnitComparison;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.settings.AgentSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Installs the agent's unit with the rights that the machine's members call for. Immutable. */
public record AgentInstaller(AgentUnit unit) {
  /** Starts the agent now, and with each start of the machine. */
  public void install() throws IOException, InterruptedException {
    unit.requireInstallable();
    allowObservation();
    unit.writeAndStart();
  }

  /** Lets the agent read a wrapped etcd's variables if it must, and returns whether that is new. */
  @CanIgnoreReturnValue
  public boolean allowObservation() throws IOException, InterruptedException {
    return needsObservation() && unit.writeObservationDropIn();
  }

  /**
   * Whether a wrapper hides a backed-up member; or any member, if the settings do not say which.
   */
  public boolean needsObservation() throws IOException, InterruptedException {
    List<MemberDescription> members = new InstallationFinder(unit.machine()).all();
    List<MemberDescription> observed = new ArrayList<>();
    for (MemberDescription member : members) {
      if (member.observed() || UnitComparison.mismatchOf(unit.machine(), member).isPresent()) {
        observed.add(member);
      }
    }
    if (observed.isEmpty()) {
      return false;
    }
    return AgentSettings.read(unit.settings()).clusters().stream()
        .map(AgentSettings.Cluster::endpoints)
        .map(urls -> members.stream().filter(member -> member.hasAnyUrl(urls)).toList())
        .anyMatch(own -> own.isEmpty() || own.stream().anyMatch(observed::contains));
  }
}
