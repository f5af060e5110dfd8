package io.lodestone.inspect;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.MemberQuota;
import io.lodestone.client.UnavailableException;
import io.lodestone.inspect.InspectionFinding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reports the alarms that are raised, and how close each member's database is to its quota.
 * Reaching the quota raises an alarm.
 */
public final class AlarmInspection implements Inspection {
  private static final double NEAR = 0.8;
  private static final long DEFAULT_QUOTA_BYTES = 2L << 30;

  private final EtcdConnection cluster;
  private final long quotaBytes;

  /**
   * @param quotaBytes the members' {@code --quota-backend-bytes}, as the user has named it; etcd's
   *     default if not
   */
  public AlarmInspection(EtcdConnection cluster, long quotaBytes) {
    this.cluster = cluster;
    this.quotaBytes = quotaBytes;
  }

  @Override
  public String name() {
    return "alarms";
  }

  @Override
  public List<InspectionFinding> inspect() {
    List<InspectionFinding> seen = new ArrayList<>();
    boolean answered = false;
    for (Endpoint endpoint : cluster.endpoints()) {
      try {
        StatusResponse status = cluster.status(endpoint);
        if (HealthInspection.isKine(cluster, status)) {
          return List.of(InspectionFinding.fine("cluster", "kine has no alarms and no quota"));
        }
        answered = true;
        seen.add(size(endpoint, status));
      } catch (LodestoneException e) {
        seen.add(InspectionFinding.failed(endpoint.toString(), e));
      }
    }
    if (answered) {
      seen.addAll(0, alarms());
    }
    return seen;
  }

  /**
   * The raised alarms, which only a cluster with a quorum reports. Without one, or without the
   * permission, a finding says so.
   */
  private List<InspectionFinding> alarms() {
    try {
      return raised();
    } catch (LodestoneException e) {
      if (!UnavailableException.isAbsence(e) && Kind.of(e) != Kind.PERMISSION_DENIED) {
        throw e;
      }
      return List.of(InspectionFinding.unseen("alarms of the cluster", e));
    }
  }

  private List<InspectionFinding> raised() {
    List<AlarmMember> raised = cluster.alarms();
    return raised.isEmpty()
        ? List.of(InspectionFinding.fine("cluster", "no alarm is raised"))
        : raised.stream().map(AlarmInspection::alarm).toList();
  }

  private static InspectionFinding alarm(AlarmMember raised) {
    String who = "member " + Long.toHexString(raised.getMemberID());
    return switch (raised.getAlarm()) {
      case NOSPACE ->
          InspectionFinding.problem(
                  who,
                  "NOSPACE: writes are refused",
                  "compact, defragment each member, and disarm the alarm")
              .as(Kind.NOSPACE)
              .remediedBy(List.of(InspectionRemedy.RECLAIM));
      case CORRUPT ->
          InspectionFinding.problem(
                  who,
                  "CORRUPT: writes are refused",
                  "compare the members (inspect consistency); a migration also raises this alarm"
                      + " to fence its source")
              .as(Kind.CORRUPT);
      default ->
          InspectionFinding.problem(who, raised.getAlarm().toString(), "see the member's log");
    };
  }

  /**
   * The member's own quota. etcd has it in its status from 3.6 on, and before that only among its
   * metrics. There, a smaller quota that the user has named wins. Empty if the member reports none.
   */
  private Optional<Long> reportedQuota(Endpoint endpoint, StatusResponse status) {
    boolean namedWins = status.getDbSizeQuota() <= 0 && quotaBytes != DEFAULT_QUOTA_BYTES;
    return MemberQuota.of(cluster, endpoint, status)
        .map(quota -> namedWins ? Math.min(quota, quotaBytes) : quota);
  }

  private InspectionFinding size(Endpoint endpoint, StatusResponse status) {
    Optional<Long> reported = reportedQuota(endpoint, status);
    long quota = reported.orElse(quotaBytes);
    double full = (double) status.getDbSize() / quota;
    String seen =
        String.format(
            Locale.ROOT,
            "%s, %.0f %% of the %s of %s; %.0f %% of the file is free pages",
            Quantities.bytes(status.getDbSize()),
            100 * full,
            reported.isPresent() ? "quota" : "assumed quota",
            Quantities.bytes(quota),
            100.0
                * (status.getDbSize() - status.getDbSizeInUse())
                / Math.max(1, status.getDbSize()));
    return full < NEAR
        ? InspectionFinding.fine(endpoint.toString(), seen)
        : InspectionFinding.warning(
                endpoint.toString(), seen, "compact and defragment before writes are refused")
            .as(Kind.NEAR_QUOTA)
            .remediedBy(List.of(InspectionRemedy.RECLAIM));
  }
}
