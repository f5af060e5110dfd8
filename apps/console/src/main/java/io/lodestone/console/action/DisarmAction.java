package io.lodestone.console.action;

import io.lodestone.api.Consent;
import io.lodestone.api.KeyText;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.ClusterStatus;
import io.lodestone.console.text.Formats;
import java.io.IOException;
import java.util.List;

/** Clears all alarms of one type, so that the cluster accepts writes again. */
record DisarmAction(Cluster cluster, String alarm) implements Action {
  @Override
  public String title() {
    return "Disarm " + KeyText.visible(alarm);
  }

  @Override
  public String subject() {
    return KeyText.visible(alarm);
  }

  @Override
  public List<Condition> conditions() {
    ClusterStatus health = cluster.health();
    return List.of(
        Condition.hasLeader(cluster),
        new Condition(
            health.alarms().contains(alarm), "The alarm is active", "there is nothing to do"),
        isNoSpace()
            ? new Condition(
                health.answering().stream()
                    .allMatch(member -> member.sizeBytes() < member.quotaBytes()),
                "Every member is below its quota",
                "choose Free space on the overview, which also disarms the alarm, or raise --quota-backend-bytes")
            : new Condition(
                !health.isFenced(),
                "The alarm was not raised by a migration to stop writes",
                "roll the migration back instead"));
  }

  private boolean isNoSpace() {
    return alarm.equals(AlarmType.NOSPACE.name());
  }

  @Override
  public ActionPlan plan() {
    return ActionPlan.of(
        "The cluster accepts writes again.",
        isNoSpace()
            ? "The alarm comes back as soon as a member reaches its quota."
            : "This does not repair inconsistent members, so clients may get different answers from each. Inspect the cluster first. If a migration raised this alarm, new writes will go to the old cluster.");
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    int cleared = runner.run(new Disarming(cluster.connection(), alarm));
    return "Cleared " + Formats.count(cleared, "alarm") + ".";
  }

  /** Clears each member's alarm, and proves that none has come back. */
  private record Disarming(EtcdConnection connection, String alarm)
      implements Operation<Disarming.Alarms, Integer> {
    record Alarms(Target.Cluster cluster, List<AlarmMember> raised) implements Plan {
      @Override
      public List<Target> targets() {
        return List.of(cluster);
      }
    }

    @Override
    public Alarms plan() {
      return new Alarms(connection.target(), raised());
    }

    @Override
    public Integer act(Alarms plan, Consent consent) {
      connection.require(plan.cluster());
      for (AlarmMember member : plan.raised()) {
        connection.disarm(member.getMemberID(), member.getAlarm());
      }
      return plan.raised().size();
    }

    @Override
    public List<Shortfall> prove(Alarms plan, Integer cleared) {
      return raised().stream()
          .map(
              member ->
                  new Shortfall(
                      "member " + Long.toHexString(member.getMemberID()) + " has the alarm again",
                      "remove the alarm's cause first"))
          .toList();
    }

    private List<AlarmMember> raised() {
      return connection.alarms().stream()
          .filter(member -> member.getAlarm().name().equals(alarm))
          .toList();
    }
  }
}
