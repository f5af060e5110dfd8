package io.lodestone.migrate;

import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Checks whether the members of a cluster can be replaced. Changes nothing. */
@NullMarked
final class MemberReplacementChecks {
  private static final int WITH_A_SPARE_VOTE = 3;

  private final MigrationOptions options;
  private final List<PreflightCheck> checks = new ArrayList<>();

  MemberReplacementChecks(MigrationOptions options) {
    this.options = options;
  }

  /** Fails if an old member cannot be reached. */
  List<PreflightCheck> run() {
    try (EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      if (source.isKine()) {
        return KineChecks.of(options);
      }
      List<Member> members = source.memberList();
      oldMembers(source, members);
      newMembers(destination, members);
    }
    checks.add(
        PreflightCheck.fine(
            "wait",
            "writers do not wait; clients must have the new endpoints by the end of the cutover"));
    return List.copyOf(checks);
  }

  private void oldMembers(EtcdConnection source, List<Member> members) {
    Set<Long> named = new HashSet<>();
    for (Endpoint endpoint : source.endpoints()) {
      StatusResponse status = source.status(endpoint);
      named.add(status.getHeader().getMemberId());
      String what = endpoint + " is etcd " + status.getVersion();
      checks.add(
          EtcdVersion.of(status).hasLearners()
              ? PreflightCheck.fine("source", what)
              : PreflightCheck.problem(
                      "source",
                      what + ", which does not support learners",
                      "migrate to a new cluster instead")
                  .remediedBy(MigrationRemedy.WRITE_DATA));
    }
    for (Member member : members) {
      if (member.getIsLearner()) {
        checks.add(
            PreflightCheck.problem(
                "source",
                member.getName() + " is a learner, and etcd allows only one",
                "promote or remove it first"));
      } else if (!named.contains(member.getID())) {
        checks.add(
            PreflightCheck.problem(
                "source",
                "none of the endpoints belongs to member " + member.getName(),
                "list every member; remove any that is permanently gone"));
      }
    }
    AlarmFence.alarms(source)
        .forEach(
            alarm ->
                checks.add(
                    PreflightCheck.problem(
                        "alarm",
                        "the cluster has a " + alarm.getAlarm() + " alarm",
                        "fix its cause, then run: etcdctl alarm disarm")));
    source.authRevision(); // needs the root role, as changes of members do
    if (members.size() < WITH_A_SPARE_VOTE) {
      checks.add(
          PreflightCheck.warning(
              "source",
              "with two voters, the cluster stops if either fails",
              "take a backup first, and remove the old member as soon as possible"));
    }
  }

  private void newMembers(EtcdConnection destination, List<Member> members) {
    for (MemberSpec spec : options.strategy().newMembers()) {
      if (members.stream()
          .anyMatch(
              old ->
                  old.getName().equals(spec.name())
                      || !Collections.disjoint(old.getPeerURLsList(), spec.peerUrls()))) {
        checks.add(
            PreflightCheck.problem(
                "destination",
                "an old member has the name or a peer URL of " + spec.name(),
                "give the new members their own names and URLs"));
      }
    }
    for (Endpoint endpoint : destination.endpoints()) {
      checks.add(
          DestinationSeeding.isRunning(destination, endpoint)
              ? PreflightCheck.problem(
                  "destination",
                  endpoint + " is already running",
                  "stop it and move its data away: a new member must start empty")
              : PreflightCheck.fine("destination", endpoint + " is not running yet"));
    }
    if (options.hooks().start().isEmpty()) {
      checks.add(
          PreflightCheck.warning(
                  "destination",
                  "each new member must be started by hand, with the settings shown in the log",
                  "provide a command that starts it")
              .remediedBy(MigrationRemedy.START_COMMAND));
    }
  }
}
