package io.lodestone.migrate.control;

import io.lodestone.api.ClusterId;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.Interrupts;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.SourceFencedException;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Position;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.plan.MigrationHarms;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.WaitNotice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** One step of a migration as an operation. Confined to one thread. */
@NullMarked
final class StepOperation implements Operation<Plan, MigrationReport> {
  private final MigrationOptions options;
  private final MigrationDirectory directory;
  private final MigrationControl control;
  private final MigrationStep step;

  public StepOperation(MigrationOptions options, MigrationControl control, MigrationStep step) {
    this.options = options;
    this.directory = new MigrationDirectory(options.directory());
    this.control = control;
    this.step = step;
  }

  @Override
  public Plan plan() throws IOException {
    List<JournalEntry> entries = directory.entriesIfBegun();
    MigrationState state = MigrationState.of(entries);
    Stage stage = Position.of(entries).stage();
    boolean advances = step == MigrationStep.RUN || cutsOver();
    if (advances && (stage == Stage.PREPARING || stage == Stage.JOINING)) {
      Optional<Plan> found = inspectClusters(state);
      if (found.isPresent()) {
        return found.get();
      }
    }
    boolean copiesBack =
        (step == MigrationStep.ROLLBACK || step == MigrationStep.ROLLBACK_MERGING)
            && StateChecks.isPossible(MigrationRequest.ROLLBACK, stage);
    return new Plan.Simple(
        targets(
            state.source().flatMap(StepOperation::cluster),
            state.synthesizing().flatMap(StepOperation::cluster)),
        copiesBack ? MigrationHarms.ofRollback(options) : List.of());
  }

  private boolean cutsOver() {
    return step == MigrationStep.CUT_OVER
        || step == MigrationStep.REQUEST_CUTOVER
        || (step == MigrationStep.RUN && options.settings().cutoverWhenSteady());
  }

  /**
   * Returns no plan if a side does not answer, or the source is fenced. The run then works out
   * which side is live, and looks for each harm itself before it would cause it.
   */
  private Optional<Plan> inspectClusters(MigrationState state) {
    try (EtcdConnection source = EtcdConnection.open(options.source());
        EtcdConnection destination = EtcdConnection.open(options.destination())) {
      WaitNotice notice = WaitNotice.start(() -> Optional.of("the source to answer"), source);
      try (notice) {
        return inspect(state, source, destination);
      }
    } catch (LodestoneException e) {
      LoggerFactory.getLogger(StepOperation.class)
          .atDebug()
          .setCause(e)
          .log("leaving the checks to the run");
      return Optional.empty();
    }
  }

  private Optional<Plan> inspect(
      MigrationState state, EtcdConnection source, EtcdConnection destination) {
    Target.Cluster from = source.target();
    if (state
            .source()
            .flatMap(StepOperation::cluster)
            .filter(begun -> !begun.equals(from))
            .isPresent()
        || (!source.isKine()
            && source.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT))) {
      return Optional.empty();
    }
    Optional<Target.Cluster> to = state.synthesizing().flatMap(StepOperation::cluster);
    MigrationHarms search = new MigrationHarms(options, source, destination);
    List<Harm> harms = new ArrayList<>();
    if (state.seeded().isEmpty() && !state.hasReached(Phase.CATCH_UP)) {
      if (options.fillsRunningCluster() && to.isEmpty()) {
        to = Optional.of(destination.target());
      }
      harms.addAll(search.ofCopy());
    }
    harms.addAll(search.ofV2Keys());
    if (cutsOver()) {
      harms.addAll(search.ofLocks(options.settings().lateSeed() || state.late()));
    }
    return Optional.of(new Plan.Simple(targets(Optional.of(from), to), harms));
  }

  /** The source of a cold migration is a file, and has no id. */
  private static Optional<Target.Cluster> cluster(String id) {
    return id.matches("[0-9a-f]{1,16}")
        ? Optional.of(new Target.Cluster(ClusterId.parse(id)))
        : Optional.empty();
  }

  /** The source comes first, and the destination second. */
  private List<Target> targets(
      Optional<Target.Cluster> source, Optional<Target.Cluster> destination) {
    Optional<Target.Cluster> seeded =
        options.seed().flatMap(seed -> seed.clusterId()).map(Target.Cluster::new);
    return List.of(
        orAddress(source, options.source()),
        orAddress(destination.or(() -> seeded), options.destination()),
        new Target.LocalPath(options.directory()));
  }

  private static Target orAddress(Optional<Target.Cluster> known, ClientOptions cluster) {
    return known.isPresent()
        ? known.get()
        : new Target.Named("members at", cluster.endpoints().toString());
  }

  @Override
  public MigrationReport act(Plan plan, Consent consent) throws IOException, InterruptedException {
    control.accept(consent);
    try {
      requireTargets(plan);
      perform();
    } catch (SourceFencedException e) {
      throw e; // Writers are still blocked, which an interrupt must not hide.
    } catch (IOException | RuntimeException e) {
      Interrupts.throwIfInterrupted(e);
      throw e;
    }
    return MigrationReport.of(directory.entriesIfBegun());
  }

  /** Once the journal has a cluster's id, the run checks that. */
  private void requireTargets(Plan plan) throws IOException {
    MigrationState state = MigrationState.of(directory.entriesIfBegun());
    if (state.source().isEmpty() && plan.targets().get(0) instanceof Target.Cluster source) {
      EtcdConnection.openTo(source, options.source()).close();
    }
    if (options.fillsRunningCluster()
        && state.synthesizing().isEmpty()
        && plan.targets().get(1) instanceof Target.Cluster destination) {
      EtcdConnection.openTo(destination, options.destination()).close();
    }
  }

  private void perform() throws IOException, InterruptedException {
    switch (step) {
      case RUN -> control.run();
      case CUT_OVER -> control.cutOver();
      case REQUEST_CUTOVER -> {
        if (!control.tryRequest(MigrationRequest.CUTOVER)) {
          throw new LodestoneException("no process is running the migration", "start the migration")
              .remediedBy(MigrationRemedy.RUN);
        }
      }
      case ABORT -> control.abort();
      case ROLLBACK -> control.rollBack(MigrationRequest.ROLLBACK);
      case ROLLBACK_MERGING -> control.rollBack(MigrationRequest.MERGE);
      case FINISH -> control.finish(MigrationRequest.FINISH);
      case FORCE_FINISH -> control.finish(MigrationRequest.FORCE_FINISH);
    }
  }

  @Override
  public List<Shortfall> prove(Plan plan, MigrationReport result) throws IOException {
    List<Shortfall> shortfalls = new ArrayList<>(directory.shortfalls());
    if (step != MigrationStep.ABORT
        && result.state().outcome().equals(Optional.of(MigrationOutcome.ABORTED))) {
      shortfalls.add(
          new Shortfall(
              "the migration was aborted meanwhile",
              "start a new one in another directory",
              MigrationRemedy.DIRECTORY));
    }
    return shortfalls;
  }
}
