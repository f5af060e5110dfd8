package io.lodestone.operator.migration;

import io.lodestone.etcdfile.wal.LeaseCheckpoints;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.PreflightCheck.Verdict;
import io.lodestone.migrate.plan.ReplayCostCheck;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.seed.ExternalSeed;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.migration.MigrationTask.PodFindings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The checks of a migration as they apply to a resource, and the method that follows from them.
 * Immutable.
 *
 * @param seeds whether the destination's volumes are written, instead of replaying every revision
 */
@NullMarked
record MigrationPlan(List<PreflightCheck> checks, boolean seeds) {
  static final MigrationPlan NONE = new MigrationPlan(List.of(), false);

  /** The checks whose hints a resource's user can follow. */
  private static final Set<String> WITH_HINT =
      Set.of("fence", "login", ReplayCostCheck.TOO_MANY_REVISIONS);

  private static final PreflightCheck SEED =
      PreflightCheck.fine(
          "seed",
          "the source has too many revisions to replay, so the destination is stopped once, and its volumes are written from snapshots; it keeps its users and passwords");

  private static final PreflightCheck FENCE_WITH_SCRIPT =
      PreflightCheck.warning(
          "fence",
          "the cutover raises the source's CORRUPT alarm to stop writes. Nothing is damaged, but the chart's readiness probe then fails, so after a rollback the clients also wait for the next probe",
          "to avoid that, give the clients' Service publishNotReadyAddresses: true until the migration ends");

  static MigrationPlan of(List<PreflightCheck> found, PodFindings pods, ExternalSeed seed) {
    boolean wanted =
        found.stream().anyMatch(check -> check.name().equals(ReplayCostCheck.TOO_MANY_REVISIONS));
    Optional<String> obstacle = wanted ? seedObstacle(pods, seed) : Optional.empty();
    boolean seeds = wanted && obstacle.isEmpty();
    boolean fenceFailsScript =
        pods.probesByScript() && seed.options().settings().fence() == FenceKind.ALARM;
    List<PreflightCheck> checks = new ArrayList<>();
    for (PreflightCheck check : found) {
      if (check.name().equals(ReplayCostCheck.TOO_MANY_REVISIONS)) {
        checks.add(obstacle.map(why -> withoutSeed(check, why)).orElse(SEED));
      } else if (check.name().equals("fence") && fenceFailsScript) {
        checks.add(FENCE_WITH_SCRIPT);
      } else if (!(seeds
          && check.name().equals("tokens"))) { // A seed starts above the source's Raft index.
        checks.add(check);
      }
    }
    pods.warnings().forEach(warning -> checks.add(PreflightCheck.warning("pods", warning, "")));
    return new MigrationPlan(List.copyOf(checks), seeds);
  }

  private static Optional<String> seedObstacle(PodFindings pods, ExternalSeed seed) {
    if (pods.seedObstacle().isPresent() || pods.checkpointsLeases()) {
      return pods.seedObstacle().map(Assessment::message);
    }
    return seed.whyHoldsCannotBeReleased()
        .map(
            reason ->
                "their leases would never expire: "
                    + reason
                    + "; let this Job reach the peer ports, or start the destination with "
                    + LeaseCheckpoints.FLAGS);
  }

  private static PreflightCheck withoutSeed(PreflightCheck cost, String obstacle) {
    return new PreflightCheck(
        cost.name(),
        cost.verdict(),
        cost.detail(),
        "the operator would write the destination's volumes instead, but " + obstacle);
  }

  void requireNoProblem() {
    for (PreflightCheck check : checks) {
      if (check.verdict() == Verdict.PROBLEM && check.detail().endsWith(" does not answer")) {
        throw new ConditionException(
            Assessment.RETRYING,
            check.name() + ": " + check.detail(),
            "the migration is retrying until it does");
      }
      if (check.verdict() == Verdict.PROBLEM) {
        throw new ConditionException(
            "PreflightFailed",
            check.name() + ": " + check.detail(),
            check.hint() + "; the checks are repeated until they pass");
      }
    }
  }

  /** Returns the lines of {@code status.plan}. */
  List<String> lines() {
    return checks.stream()
        .map(one -> one.verdict() + " " + one.name() + ": " + one.detail() + limitation(one))
        .toList();
  }

  private static String limitation(PreflightCheck check) {
    if (check.verdict() == Verdict.FINE) {
      return "";
    }
    if (check.name().equals("rate")) {
      return "; an EtcdMigration cannot follow a faster source, so use 'lodestone migrate' with by-log";
    }
    if (check.name().equals("locks") && check.remedies().contains(MigrationRemedy.BY_LOG)) {
      return "; an EtcdMigration has no other method, so use 'lodestone migrate' with by-log to avoid that";
    }
    return WITH_HINT.contains(check.name()) ? "; " + check.hint() : "";
  }
}
