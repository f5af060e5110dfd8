package io.lodestone.migrate.plan;

import io.lodestone.api.ClusterId;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.AdvertisedUrls;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.compare.ClusterComparison;
import io.lodestone.migrate.DestinationSeed;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.NewEtcdDirectories;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.VerificationException;
import io.lodestone.migrate.clients.ProxyControl;
import io.lodestone.migrate.fence.Fences;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.follow.UserTransfer;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.EtcdVersion;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.revisions.files.InPlaceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs all checks that are possible before a migration. Changes nothing. */
public final class Preflight {

  private final EtcdConnection source;
  private final EtcdConnection destination;
  private final MigrationOptions options;
  private final Optional<String> synthesis;
  private final List<PreflightCheck> checks = new ArrayList<>();

  /**
   * @param synthesis the cluster that this migration has begun to write to
   */
  public Preflight(
      EtcdConnection source,
      EtcdConnection destination,
      MigrationOptions options,
      Optional<String> synthesis) {
    this.source = source;
    this.destination = destination;
    this.options = options;
    this.synthesis = synthesis;
  }

  /** Runs the checks. Fails if the source cannot be reached at all. */
  public List<PreflightCheck> run() throws IOException, InterruptedException {
    List<PreflightCheck> learners = learners("source", source);
    if (!learners.isEmpty()) {
      return learners; // they would refuse the other checks
    }
    long bytes = members();
    if (source.isKine()) {
      checks.addAll(KineChecks.of(options));
    } else {
      alarms();
      access();
      V2Checks.ofTwoClusters(source).ifPresent(checks::add);
      checks.addAll(Fences.checks(options, source));
      checks.addAll(LockChecks.ofTwoClusters(options, source));
      DestinationLoginCheck.of(options).ifPresent(checks::add);
    }
    options.proxies().map(ProxyControl::new).map(ProxyControl::checks).ifPresent(checks::addAll);
    if (!source.isKine()) {
      OptionalDouble roundTrip = RoundTrip.toCluster(destination);
      distance(roundTrip);
      rate(roundTrip.orElse(0));
      checks.add(
          CutoverEffects.ofWriters(
              WaitEstimate.millis(source, options, bytes, roundTrip.orElse(0))));
      checks.add(CutoverEffects.ofRollback(options));
    }
    checks.addAll(TlsChecks.ofBothSides(options));
    checkFreeSpace(options.directory(), 2 * bytes);
    if (options.settings().lateSeed() || source.isKine()) {
      lateSeed();
    }
    if (options.seed().isPresent()) {
      target(options.seed().get(), bytes);
      if (options.machines().isEmpty()) { // Otherwise their settings are checked.
        QuotaChecks.ofDefault(source).ifPresent(checks::add);
      }
    } else if (!source.isKine()) {
      running();
    }
    checks.add(healthyTooEarly());
    return List.copyOf(checks);
  }

  private void running() throws IOException, InterruptedException {
    checks.addAll(
        new RunningDestinationCheck(Optional.of(source), destination, synthesis).checks());
    if (checks.stream().anyMatch(check -> check.verdict() == PreflightCheck.Verdict.PROBLEM)) {
      return;
    }
    ReplayCheck replay = new ReplayCheck(source, destination, options);
    checks.add(synthesis.isPresent() ? replay.ofResumedRun() : replay.ofFirstRun(scratch()));
    checks.add(CutoverEffects.ofRunningDestination(options));
    if (options.settings().copyUsers()) {
      copyableUsers();
    }
    QuotaChecks.ofRunning(source, destination).ifPresent(checks::add);
    RaftIndexes.check(destination, source).ifPresent(checks::add);
  }

  /** A directory on the disk of the migration's own, which a plan does not create. */
  private Path scratch() {
    return nearestExisting(options.directory());
  }

  private static Path nearestExisting(Path path) {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = DurableFiles.parent(existing);
    }
    return existing;
  }

  private void copyableUsers() {
    List<String> differences = new ClusterComparison(source, destination, scratch()).users();
    try {
      UserTransfer.requireCopyable(destination, differences);
    } catch (VerificationException e) {
      checks.add(PreflightCheck.problem("users", e));
    }
  }

  private static PreflightCheck healthyTooEarly() {
    return new PreflightCheck(
        "destination",
        PreflightCheck.Verdict.FINE,
        "before the cutover it passes health checks, although it must get no clients",
        "keep it out of the load balancer until the cutover");
  }

  /**
   * A problem for each endpoint that is a learner, since it neither takes writes nor gives a hash.
   */
  static List<PreflightCheck> learners(String side, EtcdConnection cluster) {
    return cluster.endpoints().stream()
        .filter(endpoint -> cluster.status(endpoint).getIsLearner())
        .map(
            endpoint ->
                PreflightCheck.problem(
                    side,
                    endpoint + " is a learner, which cannot be written to or compared",
                    "list only voting members as endpoints, or promote it first"))
        .toList();
  }

  /** Returns the size of the source's database, in bytes. */
  private long members() {
    List<Member> listed = source.memberList();
    Set<Long> reached = new HashSet<>();
    long bytes = 0;
    for (Endpoint endpoint : source.endpoints()) {
      StatusResponse status = source.status(endpoint);
      bytes = Math.max(bytes, status.getDbSize());
      if (!AdvertisedUrls.isShared(endpoint, listed)) {
        reached.add(status.getHeader().getMemberId());
      }
      String what =
          endpoint + (source.isKine() ? " is kine, as etcd " : " is etcd ") + status.getVersion();
      checks.add(
          EtcdVersion.of(status).canBeMoved()
              ? PreflightCheck.fine("source", what + ", " + Quantities.bytes(status.getDbSize()))
              : PreflightCheck.problem(
                  "source", what, "upgrade it to 3.3 or later before migrating it"));
    }
    long members = listed.stream().filter(member -> !member.getIsLearner()).count();
    if (members != source.endpoints().size()) {
      checks.add(
          PreflightCheck.warning(
              "source",
              Quantities.count(members, "voting member")
                  + ", but "
                  + Quantities.count(source.endpoints().size(), "endpoint"),
              "list every voting member, so that each is compared"));
    } else if (reached.size() < members) {
      checks.add(
          PreflightCheck.warning(
              "source",
              "several endpoints may lead to the same member, so not every member is compared",
              ClusterSurvey.USE_OWN_ENDPOINTS));
    }
    return bytes;
  }

  private void alarms() {
    source
        .alarms()
        .forEach(
            alarm ->
                checks.add(
                    switch (alarm.getAlarm()) {
                      case CORRUPT ->
                          PreflightCheck.problem(
                              "alarm",
                              "the source has a CORRUPT alarm and refuses writes",
                              "find out whether it is damaged, or was fenced by a migration whose destination has taken over");
                      case NOSPACE, NONE, UNRECOGNIZED ->
                          PreflightCheck.warning(
                              "alarm",
                              "the source has a " + alarm.getAlarm() + " alarm",
                              "start the destination with a larger --quota-backend-bytes");
                    }));
  }

  /**
   * Checks the user's permissions. Snapshots and hashes need the root role, as does the count of
   * changes of users.
   */
  private void access() {
    source.authRevision();
    checks.add(
        PreflightCheck.fine(
            "source",
            "cluster "
                + source.clusterId()
                + " at revision "
                + source.revision()
                + " with "
                + Quantities.count(source.leases().size(), "lease")));
  }

  private void distance(OptionalDouble roundTrip) {
    checks.add(
        roundTrip.isPresent()
            ? PreflightCheck.fine(
                "network",
                "the round trip to the destination's machine takes "
                    + Math.round(roundTrip.getAsDouble())
                    + " ms")
            : PreflightCheck.warning(
                "network",
                "the destination's machine neither accepts nor refuses a connection",
                "check its address and firewall; the estimates assume that it is near"));
  }

  /** Measures the revisions per second, for one second. */
  static double writeRate(EtcdConnection cluster) throws InterruptedException {
    long before = cluster.revision();
    long beganAt = System.nanoTime();
    TimeUnit.SECONDS.sleep(1);
    return (cluster.revision() - before) * 1e9 / (System.nanoTime() - beganAt);
  }

  private void rate(double roundTripMillis) throws InterruptedException {
    double rate = writeRate(source);
    long replayed = Math.round(WaitEstimate.replayRate(roundTripMillis));
    String what =
        "the source writes " + Quantities.count(Math.round(rate), "revision") + " per second";
    checks.add(
        rate > replayed
                && !options.settings().lateSeed()
                && options.settings().method() == MigrationMethod.BY_API
            ? PreflightCheck.warning(
                    "rate",
                    what
                        + ", but the API can be relied on for only about "
                        + replayed
                        + ", so the destination may never catch up",
                    "choose a faster method (for a store, a late seed)")
                .remediedBy(MigrationRemedy.BY_LOG)
            : PreflightCheck.fine("rate", what));
    recommendMethod();
  }

  private void recommendMethod() {
    if (options.settings().method() == MigrationMethod.BY_API
        && !options.settings().lateSeed()
        && options.seed().filter(NewEtcdDirectories.class::isInstance).isPresent()) {
      checks.add(
          new PreflightCheck(
              "method",
              PreflightCheck.Verdict.FINE,
              "revisions are replayed through the API",
              "better: replace the members, if old and new ones can reach each other and are"
                  + " at most one release apart; otherwise ship the log, if this machine can reach"
                  + " the new peer URLs",
              List.of(MigrationRemedy.BY_MEMBERS, MigrationRemedy.BY_LOG)));
    }
  }

  private void lateSeed() {
    String what = "the destination is written and started while writers wait";
    checks.add(
        options.settings().hooks().start().isPresent()
            ? PreflightCheck.fine("seed", what)
            : PreflightCheck.warning(
                    "seed",
                    what + ", and must be started by hand",
                    "provide a command that starts it")
                .remediedBy(MigrationRemedy.START_COMMAND));
  }

  private void target(DestinationSeed seed, long bytes) throws IOException {
    for (Path target : seed.targets()) {
      if (!InPlaceDirectory.isFree(target)) {
        checks.add(
            PreflightCheck.problem(
                "destination",
                target + " already exists and is not empty",
                "use a new or empty directory"));
      }
      checkFreeSpace(target, bytes);
    }
    if (seed.clusterId().filter(source.clusterId()::equals).isPresent()) {
      checks.add(
          PreflightCheck.problem(
                  "destination",
                  "its peer URLs and token make it the same cluster as the source",
                  "give the destination a different cluster token")
              .remediedBy(MigrationRemedy.CLUSTER_TOKEN));
    }
    if (seed.members() != destination.endpoints().size()) {
      checks.add(
          PreflightCheck.warning(
              "destination",
              Quantities.count(seed.members(), "member")
                  + ", but "
                  + Quantities.count(destination.endpoints().size(), "endpoint"),
              "list every member, so that each is compared"));
    }
    destination.endpoints().forEach(this::silent);
  }

  private void silent(Endpoint endpoint) {
    try {
      ClusterId cluster = ClusterId.of(destination.status(endpoint).getHeader());
      checks.add(
          cluster.equals(source.clusterId())
              ? PreflightCheck.problem(
                  "destination",
                  endpoint + " belongs to the source itself",
                  "use the endpoints that the new cluster will have")
              : PreflightCheck.problem(
                  "destination",
                  endpoint + " is already running, as cluster " + cluster,
                  "make sure that no client has written to it, then stop it and keep its data aside: the"
                      + " destination must start on the data that the migration writes"));
    } catch (UnavailableException e) {
      checks.add(
          TlsChecks.isTlsFailure(e)
              ? PreflightCheck.problem(
                  "destination",
                  endpoint + " is already running, and " + e.getMessage(),
                  "find out whether clients have written to it before you stop it; " + e.hint())
              : withoutLogin(endpoint));
    }
  }

  /** A member without a leader runs, but cannot answer a login. */
  private PreflightCheck withoutLogin(Endpoint endpoint) {
    return destination.isRunning(endpoint)
        ? PreflightCheck.problem(
            "destination",
            endpoint + " is already running, without a leader",
            "stop it and keep its data aside: the destination must start on the data that the migration writes")
        : PreflightCheck.fine("destination", endpoint + " is not running yet");
  }

  /**
   * Compares the needed space with the free space. Each path is checked by itself, although some
   * may share a disk.
   */
  private void checkFreeSpace(Path path, long bytes) throws IOException {
    Path existing = nearestExisting(path);
    if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
      checks.add(
          PreflightCheck.problem(
              "room",
              path + " cannot be written, since " + existing + " is not a writable directory",
              "choose another directory, or run as its owner"));
      return;
    }
    DiskReserve.Space space = DiskReserve.Space.at(path);
    long reserve = space.reserveWithMarginBytes();
    String what =
        path
            + ": "
            + Quantities.bytes(space.freeBytes())
            + " free, "
            + Quantities.bytes(bytes)
            + " needed, plus a reserve of "
            + Quantities.bytes(reserve);
    checks.add(
        !space.hasFree(bytes + reserve)
            ? PreflightCheck.problem("room", what, "free up space, or choose another disk")
            : PreflightCheck.fine("room", what));
  }
}
