package io.lodestone.etcdfile.replay;

import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmType;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tracks the alarms that are raised while a member's Raft log is applied. They decide which
 * requests etcd still applies. Confined to one thread.
 */
final class ReplayedAlarms {
  private final Set<AlarmMember> raised = new LinkedHashSet<>();

  void raise(AlarmMember alarm) {
    raised.add(alarm);
  }

  void apply(AlarmRequest request) {
    AlarmMember alarm =
        AlarmMember.newBuilder()
            .setMemberID(request.getMemberID())
            .setAlarm(request.getAlarm())
            .build();
    switch (request.getAction()) {
      case ACTIVATE -> {
        if (request.getAlarm() != AlarmType.NONE) {
          raise(alarm);
        }
      }
      case DEACTIVATE -> raised.remove(alarm);
      case GET, UNRECOGNIZED -> {}
    }
  }

  Set<AlarmMember> raised() {
    return Set.copyOf(raised);
  }

  /** Whether the quota is used up. Then nothing may be added, but everything may be deleted. */
  boolean noSpace() {
    return isRaised(AlarmType.NOSPACE);
  }

  /** Whether the CORRUPT alarm is raised. Then nothing may change. */
  boolean corrupt() {
    return isRaised(AlarmType.CORRUPT);
  }

  private boolean isRaised(AlarmType type) {
    return raised.stream().anyMatch(alarm -> alarm.getAlarm() == type);
  }
}
