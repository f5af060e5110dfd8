package io.lodestone.restore.recover;

import com.google.common.base.Preconditions;
import io.lodestone.api.Consent;
import io.lodestone.repository.RecoveryMoment;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.revisions.leases.HolderChanges;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Plans and runs a {@link Recovery}, which documents the methods. Confined to one thread. */
final class RecoveryJob {
  private final RecoveryOptions options;
  private final RecoveryContext context;
  private Optional<RecoveryPlanner.Planned> planned = Optional.empty();

  RecoveryJob(RecoveryOptions options, RecoveryContext context) {
    this.options = options;
    this.context = context;
  }

  List<RecoveryMoment> moments() throws IOException, InterruptedException {
    return isDecided() ? List.of() : options.source.moments();
  }

  List<String> outageJournals() throws IOException, InterruptedException {
    return context.planner().earlier().find(options.askedAs).isPresent()
        ? List.of()
        : context.planner().outageJournals().pending();
  }

  void storeOutageJournals() throws IOException, InterruptedException {
    if (outageJournals().isEmpty()) {
      return;
    }
    if (planned.isPresent()) {
      planned.get().guard().requireStillLost();
    } else {
      requireNeeded();
    }
    context.planner().outageJournals().store();
    planned = Optional.empty();
  }

  private boolean isDecided() throws IOException, InterruptedException {
    return planned.isPresent() || context.planner().earlier().find(options.askedAs).isPresent();
  }

  void requireNeeded() throws IOException, InterruptedException {
    if (!options.replacesRunning && !isDecided()) {
      context.planner().requireUnhealthy();
    }
  }

  RecoveryOverview plan() throws IOException, InterruptedException {
    return planned().overview();
  }

  private RecoveryPlanner.Planned planned() throws IOException, InterruptedException {
    if (planned.isEmpty()) {
      planned =
          Optional.of(
              context
                  .planner()
                  .plan(
                      new RecoveryPlanner.Request(
                          options.target,
                          options.askedAs,
                          options.members,
                          options.replacesRunning,
                          options.dropsLeasedKeys,
                          options.newRootPassword())));
    }
    return planned.get();
  }

  RecoveryPlan.Point currentPoint() throws IOException, InterruptedException {
    RecoveryOverview overview = plan();
    return overview.origin() == RecoveryOverview.Origin.NEW
            || overview.origin() == RecoveryOverview.Origin.FINISHED
        ? overview.plan().point()
        : options.source.recount(overview.plan().point());
  }

  RecoveryPlan preview() throws IOException, InterruptedException {
    return RecoveryPlanner.preview(
        options.source, options.target, options.askedAs, options.environment().scheduler().now());
  }

  Optional<HolderChanges> holderChanges() throws IOException, InterruptedException {
    RecoveryPlan plan = plan().plan();
    if (plan().origin() != RecoveryOverview.Origin.NEW) {
      return Optional.empty();
    }
    return plan.dropsLeasedKeys() || plan.point().lostRevisions() == 0
        ? Optional.of(HolderChanges.NONE)
        : options.source.data(plan.point()).reportingTo(options.listener).restore().holderChanges();
  }

  /** A point may lie in an outage journal, so those are stored before the first plan is made. */
  RecoveryOverview planForRun() throws IOException, InterruptedException {
    if (planned.isEmpty()) {
      storeOutageJournals();
    }
    return plan();
  }

  Recovery.Result act(RecoveryOverview shown, Consent consent)
      throws IOException, InterruptedException {
    Preconditions.checkArgument(shown.equals(plan()), "this is not the recovery's current plan");
    options.consent = consent;
    storeOutageJournals();
    consent.require(plan().harms());
    return new RecoveryRun(context.hosts(), options, List.of()).recover(planned());
  }
}
