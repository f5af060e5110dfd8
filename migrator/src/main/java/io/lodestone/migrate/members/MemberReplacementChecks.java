package io.lodestone.migrate.members;

import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.plan.CutoverEffects;
import io.lodestone.migrate.plan.KineChecks;
import io.lodestone.migrate.plan.LockChecks;
import io.lodestone.migrate.plan.QuotaChecks;
import io.lodestone.migrate.plan.TlsChecks;
import io.lodestone.migrate.plan.V2Checks;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.EtcdVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks whether the members of a cluster can be replaced. Changes nothing. */
public final class MemberReplacementChecks {
  /** The advice for an old member that does not answer before a move. */
  public static final String LOST_MEMBER =
      "If a member is gone for good, remove it from the cluster first, and leave out its endpoint and its machine";

  private static final int WITH_A_SPARE_VOTE = 3;

  private final MigrationOptions options;
  private final List<PreflightCheck> checks = new ArrayList<>();

  MemberReplacementChecks(MigrationOptions options) {
    this.options = options;
  }

  /** Runs the checks outside a migration, and disconnects from the machines. */
  public static List<PreflightCheck> plan(MigrationOptions options)
      throws IOException, InterruptedException {
    try {
      return new MemberReplacementChecks(options).run();
    } finally {
      options.machines().ifPresent(MachineSteps::disconnect);
    }
  }

  /** Fails if an old member cannot be reached. */
  List<PreflightCheck> run() throws IOException, InterruptedException {
    try (EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      if (source.isKine()) {
        return KineChecks.of(options);
      }
      List<Member> members = source.memberList();
      oldMembers(source, members);
      passwordOnOldRelease(source).ifPresent(checks::add);
      newMembers(destination, members);
      redundancy(members.size(), options.newMembers().size()).ifPresent(checks::add);
      checks.addAll(TlsChecks.ofBothSides(options));
      if (options.machines().isEmpty()) { // Otherwise their peer files may not exist yet.
        checks.addAll(TlsChecks.ofOldPeers(options, members));
        V2Checks.ofOneCluster(source).ifPresent(checks::add);
        unknownRelease(source).ifPresent(checks::add);
        QuotaChecks.ofDefault(source).ifPresent(checks::add);
      }
    }
    checks.add(LockChecks.ofOneCluster());
    checks.add(
        PreflightCheck.fine(
            "wait",
            options.machines().isPresent()
                ? "writers are not fenced; one can fail or time out in the instant when the leader moves"
                : "writers do not wait, but a few requests fail at a learner and at each member that leaves; clients must have the new endpoints by the end of the cutover"));
    if (options.machines().isPresent()) {
      checks.addAll(MachinePreconditions.withChecks(options.machines().get()));
    } else {
      checks.add(CutoverEffects.ofRemovedMembers(options));
    }
    return List.copyOf(checks);
  }

  private void oldMembers(EtcdConnection source, List<Member> members) {
    Set<Long> named = new HashSet<>();
    for (Endpoint endpoint : source.endpoints()) {
      StatusResponse status = statusOfOldMember(source, endpoint);
      named.add(status.getHeader().getMemberId());
      if (AdvertisedUrls.isShared(endpoint, members)) {
        checks.add(
            PreflightCheck.problem(
                "source",
                "several members advertise " + endpoint + ", so it may lead to any of them",
                ClusterSurvey.USE_OWN_ENDPOINTS));
      }
      if (EtcdVersion.mayStoreStaleMembers(status.getVersion())) {
        checks.add(
            PreflightCheck.warning(
                    "release",
                    endpoint
                        + " is etcd "
                        + status.getVersion()
                        + ", whose stored member list may be stale; members of 3.6 would inherit it, and may not restart",
                    "before you add members of 3.6, upgrade to 3.5.26 or later; or migrate to a new cluster")
                .remediedBy(MigrationRemedy.BY_LOG));
      }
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
                    "list every member; remove any that is permanently gone")
                .remediedBy(MigrationRemedy.REMOVE_LOST_MEMBER));
      }
    }
    checks.addAll(alarms(source));
    source.authRevision(); // needs the root role, as changes of members do
    if (members.size() < WITH_A_SPARE_VOTE) {
      checks.add(
          PreflightCheck.warning(
              "source",
              "with two voters, the cluster stops if either fails",
              "take a backup first, and remove the old member as soon as possible"));
    }
  }

  private static StatusResponse statusOfOldMember(EtcdConnection source, Endpoint endpoint) {
    try {
      return source.status(endpoint);
    } catch (UnavailableException e) {
      throw new UnavailableException(
              String.valueOf(e.getMessage()), e.hint() + ". " + LOST_MEMBER, e.neverSent(), e)
          .remediedBy(MigrationRemedy.REMOVE_LOST_MEMBER);
    }
  }

  private Optional<PreflightCheck> passwordOnOldRelease(EtcdConnection source) {
    return options.source().credentials().isEmpty() || !hasMemberOf34(source)
        ? Optional.empty()
        : Optional.of(
            PreflightCheck.warning(
                "login",
                "members of etcd 3.4 and 3.5 refuse each other's simple tokens, so a client with a password must log in again when it changes between an old and a new member",
                "move each client's endpoints from the old members to the new ones in one step, and restart any that reports 'invalid auth token'"));
  }

  private static boolean hasMemberOf34(EtcdConnection source) {
    return source.endpoints().stream()
        .anyMatch(endpoint -> EtcdVersion.of(source.status(endpoint)).minor() == 4);
  }

  /** A new member tells its release only once it has joined, and by then the harm is done. */
  private static Optional<PreflightCheck> unknownRelease(EtcdConnection source) {
    return !hasMemberOf34(source)
        ? Optional.empty()
        : Optional.of(
            PreflightCheck.warning(
                "release",
                "a new member of etcd 3.6 or later crashes all members of 3.4 as soon as it starts",
                "check that 'etcd --version' shows 3.4 or 3.5 for each new member; for a later release, migrate to a new cluster"));
  }

  private void newMembers(EtcdConnection destination, List<Member> members) {
    for (MemberSpec spec : options.newMembers()) {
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
          destination.isRunning(endpoint)
              ? PreflightCheck.problem(
                  "destination",
                  endpoint + " is already running",
                  "stop it and move its data away: a new member must start empty")
              : PreflightCheck.fine("destination", endpoint + " is not running yet"));
    }
    if (options.settings().hooks().start().isEmpty() && options.machines().isEmpty()) {
      checks.add(
          PreflightCheck.warning(
                  "destination",
                  "each new member must be started by hand, with the settings shown in the log",
                  "provide a command that starts it")
              .remediedBy(MigrationRemedy.START_COMMAND));
    }
  }

  /** Warns if the new members survive fewer failures than the old ones. */
  static Optional<PreflightCheck> redundancy(int oldVoters, int newVoters) {
    int spare = (newVoters - 1) / 2;
    return spare >= (oldVoters - 1) / 2
        ? Optional.empty()
        : Optional.of(
            PreflightCheck.warning(
                "redundancy",
                "the cluster goes from "
                    + oldVoters
                    + " voters to "
                    + newVoters
                    + ", and then stops when it loses "
                    + Quantities.count(spare + 1L, "member"),
                "name " + oldVoters + " new machines, unless you accept that"));
  }

  static List<PreflightCheck> alarms(EtcdConnection cluster) {
    return cluster.alarms().stream()
        .map(
            alarm ->
                PreflightCheck.problem(
                    "alarm",
                    "the cluster has a " + alarm.getAlarm() + " alarm",
                    "fix its cause, then run: etcdctl alarm disarm"))
        .toList();
  }
}
