package io.lodestone.migrate.fence;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.List;
import java.util.OptionalLong;

/**
 * Stops writes on a cluster by raising a CORRUPT alarm in the name of one member. The data are not
 * corrupt, but a cluster with this alarm refuses writes. The alarm goes through Raft's log, so all
 * members refuse the same writes: those that come after it in the log. It survives restarts.
 */
public final class AlarmFence implements Fence {
  private final EtcdConnection cluster;
  private OptionalLong named = OptionalLong.empty();

  public AlarmFence(EtcdConnection cluster) {
    this.cluster = cluster;
  }

  /** Saves {@link #raise} a round trip. Unlike {@link #prepare}, it accepts a fenced cluster. */
  public void chooseMember() {
    named = OptionalLong.of(lowestMember());
  }

  @Override
  public void prepare() {
    chooseMember();
    // Loads the code for the alarm's response before writers wait for it.
    AlarmResponse unused = AlarmResponse.newBuilder().addAlarms(AlarmMember.newBuilder()).build();
    List<AlarmMember> left = cluster.alarms(AlarmType.CORRUPT);
    if (!left.isEmpty()) {
      throw new LodestoneException(
          "the cluster already had a CORRUPT alarm for member "
              + Long.toHexString(left.get(0).getMemberID())
              + " before it was fenced",
          "check that its data is intact, then disarm it: etcdctl alarm disarm");
    }
  }

  @Override
  @CanIgnoreReturnValue
  public long raise() {
    long last = send(AlarmAction.ACTIVATE).getHeader().getRevision();
    return last > 0 ? last : cluster.revision(); // old releases send no header
  }

  @Override
  public void lower() {
    AlarmResponse unused = send(AlarmAction.DEACTIVATE);
    List<AlarmMember> left = cluster.alarms(AlarmType.CORRUPT);
    if (!left.isEmpty()) {
      throw new LodestoneException(
              "the cluster still has a CORRUPT alarm for member "
                  + Long.toHexString(left.get(0).getMemberID())
                  + " and refuses writes",
              "before you run etcdctl alarm disarm, verify that its data is intact")
          .remediedBy(MigrationRemedy.VERIFY);
    }
  }

  @Override
  public boolean stopsReplay() {
    return true;
  }

  /** Does nothing if the alarm is already raised, or already cleared. */
  private AlarmResponse send(AlarmAction action) {
    return cluster.read(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(named.orElseGet(this::lowestMember))
            .setAlarm(AlarmType.CORRUPT)
            .build());
  }

  private long lowestMember() {
    return cluster.memberList().stream()
        .map(Member::getID)
        .min(Long::compareUnsigned)
        .orElseThrow(() -> new IllegalStateException("a cluster without members"));
  }
}
