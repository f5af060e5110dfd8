package io.lodestone.restore.recover;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.DataCondition;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.etcdfile.salvage.SalvageReport;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.etcd.BitnamiScripts;
import io.lodestone.restore.member.PointData;
import io.lodestone.restore.recover.ModelCluster.Copy;
import io.lodestone.restore.repair.StartingMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;

/** The files of a {@link SimulatedMachine} before its member starts. Confined to its simulation. */
public final class SimulatedStart implements StartingMember {
  private final SimulatedWorld world;
  private final SimulatedMachine machine;

  /** By default, the settings name no other member, as for a founder that others have joined. */
  public List<SimulatedMachine> configured;

  public boolean joinsExistingCluster;
  public boolean forcesNewCluster;
  public boolean hasRoom = true;
  public Optional<BitnamiScripts> scripts = Optional.empty();

  /** By default, half of the damaged copies are salvaged whole, and the same ones each time. */
  public Function<Copy, Optional<SalvageReport>> salvage =
      copy ->
          copy.index % 2 == 0
              ? Optional.empty()
              : Optional.of(
                  new SalvageReport(copy.data.revision(), 0, List.of(), true, 0, List.of()));

  /** Whether a damaged database still shows its revision, members and alarms. */
  public boolean readsDamagedDatabase;

  /** What the next checks find, for files that the model cannot express. */
  public final Queue<DataCondition> nextChecks = new ArrayDeque<>();

  /** The argument of each check so far. */
  public final List<Long> checkedSince = new ArrayList<>();

  public SimulatedStart(SimulatedWorld world, SimulatedMachine machine) {
    this.world = world;
    this.machine = machine;
    this.configured = List.of(machine);
  }

  private Optional<Copy> copy() {
    return machine.copyIn(machine.dataDirectory());
  }

  @Override
  public Optional<BitnamiScripts> scripts() {
    return scripts;
  }

  @Override
  public Installation installation() {
    return machine.installation();
  }

  @Override
  public List<MemberSpec> initialCluster() {
    return configured.stream()
        .map(one -> new MemberSpec(one.name, one.installation().peerUrls()))
        .toList();
  }

  @Override
  public boolean wouldJoin(ClusterId clusterId, long memberId) {
    return joinsExistingCluster;
  }

  @Override
  public boolean forcesNewCluster() {
    return forcesNewCluster;
  }

  @Override
  public int settingsHash() {
    return 0;
  }

  @Override
  public long openedStamp() {
    return copy().map(copy -> copy.opened).orElse(0L);
  }

  @Override
  public DataCondition check(long lastAppliedIndex) {
    checkedSince.add(lastAppliedIndex);
    return nextChecks.isEmpty() ? condition() : nextChecks.remove();
  }

  public DataCondition condition() {
    if (copy().isEmpty()) {
      return new DataCondition(
          DataCondition.State.MISSING, "no data", ClusterId.UNKNOWN, 0, 0, List.of(), false);
    }
    Copy copy = copy().get();
    return copy.corrupt && !readsDamagedDatabase
        ? new DataCondition(
            DataCondition.State.DAMAGED,
            "damaged",
            new ClusterId(copy.cluster.id),
            0,
            0,
            List.of(),
            false)
        : new DataCondition(
            copy.corrupt ? DataCondition.State.DAMAGED : DataCondition.State.SOUND,
            copy.corrupt ? "damaged" : "sound",
            new ClusterId(copy.cluster.id),
            copy.index,
            copy.data.revision(),
            copy.index == 0 ? List.of() : copy.cluster.memberRows(),
            copy.cluster.fenced,
            copy.memberId,
            copy.index);
  }

  @Override
  public void requireRoom() {
    if (!hasRoom) {
      throw new LodestoneException("the volume is full", "make room");
    }
  }

  @Override
  public Optional<StartingMember.Salvaged> salvage(Optional<PointData> backup, Path file)
      throws IOException {
    Copy copy = copy().orElseThrow();
    Optional<SalvageReport> report = salvage.apply(copy);
    if (report.isEmpty()) {
      return Optional.empty();
    }
    world.writeSnapshot(copy.data, file);
    return Optional.of(
        new StartingMember.Salvaged(
            report.get(), world.simulation.now(), copy.cluster.memberList()));
  }
}
