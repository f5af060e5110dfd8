package io.lodestone.operator.migration;

import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.EtcdMigrationSpec;
import io.lodestone.operator.crd.EtcdMigrationStatus;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.SeedStatus;
import io.lodestone.operator.crd.SeedStatus.SeedPhase;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares a migration's journal with what its resource asks for. Immutable. */
record MigrationView(
    MigrationResource resource,
    MigrationReport journal,
    Optional<MigrationStatus> numbers,
    Optional<MigrationActivity> activity) {
  static MigrationView read(MigrationResource resource, MigrationDirectory directory)
      throws IOException {
    return new MigrationView(
        resource,
        MigrationReport.of(directory.entriesIfBegun()),
        directory.status(),
        directory.activity());
  }

  MigrationState state() {
    return journal.state();
  }

  boolean isIn(Phase phase) {
    return state().phase().equals(Optional.of(phase));
  }

  Optional<SeedStatus> seed() {
    return resource.getStatus().seed;
  }

  /** Whether nothing was done to either side yet, as far as the journal knows. */
  boolean needsPlan() {
    return state().source().isEmpty()
        || (seed().isEmpty()
            && state().synthesizing().isEmpty()
            && state().seeded().isEmpty()
            && !state().hasReached(Phase.CATCH_UP));
  }

  /** Whether a run could do nothing, since the destination's volumes are not written. */
  boolean isBlockedBySeed() {
    return seed().filter(seed -> !seed.phase.isInstalled()).isPresent()
        && !asksFor(MigrationRequest.ABORT);
  }

  /** A Service sends no client to pods that are not ready again, so the cutover must wait. */
  private boolean isSeeding() {
    return seed().filter(seed -> seed.phase != SeedPhase.COMPLETED).isPresent();
  }

  boolean asksFor(MigrationRequest request) {
    return request().equals(Optional.of(request));
  }

  /** The step that is asked for, and has not been taken. */
  Optional<MigrationRequest> request() {
    EtcdMigrationSpec spec = resource.getSpec();
    if (state().isRolledBack()) {
      return resource.isMarkedForDeletion()
          ? Optional.of(MigrationRequest.FORCE_FINISH)
          : Optional.empty();
    }
    if (spec.rollback()) {
      if (state().opened() && spec.merge()) {
        return Optional.of(MigrationRequest.MERGE);
      }
      return Optional.of(state().opened() ? MigrationRequest.ROLLBACK : MigrationRequest.ABORT);
    }
    if (resource.isMarkedForDeletion()) {
      return Optional.of(state().opened() ? MigrationRequest.FORCE_FINISH : MigrationRequest.ABORT);
    }
    if (state().opened()) {
      return spec.finish() && clients().filter(RemainingClients::haveLeft).isPresent()
          ? Optional.of(MigrationRequest.FINISH)
          : Optional.empty();
    }
    return spec.cutover() && !isSeeding() && resource.hasFinalizer(MigrationReconciler.FINALIZER)
        ? Optional.of(MigrationRequest.CUTOVER)
        : Optional.empty();
  }

  /**
   * Returns the route to the side that takes the writes. It is empty before the cutover, and while
   * a rollback may be moving the clients.
   */
  Optional<ServiceRoute> liveRoute(ServiceSwitch clients) {
    if (journal.rollbackWaitedMillis().isPresent() && state().isRolledBack()) {
      return clients.routeToSource();
    }
    return journal.clientsMayMove() && !resource.getSpec().rollback()
        ? clients.routeToDestination()
        : Optional.empty();
  }

  /** The condition of a migration that runs. */
  Assessment running() {
    if (resource.getSpec().rollback() || asksFor(MigrationRequest.ABORT)) {
      return Assessment.no("RollingBack", "rolling back to the source" + remarks());
    }
    if (state().opened() && (resource.getSpec().finish() || resource.isMarkedForDeletion())) {
      return Assessment.no(
          "Finishing", "waiting for leaseGrace to pass, and for the clients to move" + remarks());
    }
    if (journal.writersWaitedMillis().isPresent()) {
      return Assessment.yes(
          "CutOver",
          "the destination is in use; set finish to stay, or rollback to go back" + remarks());
    }
    if (needsPlan() && !state().hasReached(Phase.WATCH_SOURCE)) {
      return Assessment.no("Planning", "checking both sides");
    }
    if (isSeeding()) {
      return Assessment.no(
          VolumeSeeding.SEEDING,
          "waiting for the destination's pods to be ready on their new data");
    }
    if (state().phase().filter(phase -> phase.compareTo(Phase.STEADY) >= 0).isEmpty()) {
      return Assessment.no("Copying", "the destination is catching up" + remarks());
    }
    return resource.getSpec().cutover()
        ? Assessment.no(
            "CuttingOver", "comparing both sides, and switching the clients" + remarks())
        : Assessment.yes(
            "Following",
            "the destination is following the source; set cutover to switch the clients"
                + remarks());
  }

  /** The condition of a migration that is over. */
  Assessment ended() {
    return switch (outcome()) {
      case DONE ->
          Assessment.yes(
              "Finished", "the destination is in use; the source stays fenced" + unproved());
      case ROLLED_BACK ->
          Assessment.yes(
              "RolledBack",
              "the source is in use again; the destination stays fenced" + unproved());
      case ABORTED ->
          Assessment.yes(
              "Aborted", "the source is in use; the destination keeps the data that it received");
    };
  }

  /**
   * A migration that never fenced its source is given up without a word to it, or to the journal.
   */
  MigrationOutcome outcome() {
    return state().outcome().orElse(MigrationOutcome.ABORTED);
  }

  EtcdMigrationStatus.MoveProgress progress(String phase) {
    Optional<MigrationStatus> following = numbers.filter(status -> !state().opened());
    return new EtcdMigrationStatus.MoveProgress(
        phase,
        state().fenced(),
        following.map(MigrationStatus::lagRevisions),
        following.flatMap(status -> boxed(status.secondsToCatchUp())),
        boxed(state().finalRevision()),
        boxed(journal.writersWaitedMillis()),
        boxed(journal.rollbackWaitedMillis()),
        clients().map(MigrationView::describe));
  }

  private String unproved() {
    return journal
        .proof()
        .filter(
            proof ->
                proof.equals(MigrationReport.INCOMPLETE_PROOF)
                    || proof.equals(MigrationReport.FAILED_PROOF))
        .map(
            proof ->
                "; the comparison of both sides' HashKV is "
                    + proof
                    + ", so check the members in use with 'lodestone inspect consistency'")
        .orElse("");
  }

  private Optional<RemainingClients> clients() {
    return activity.flatMap(MigrationActivity::clients);
  }

  private static String describe(RemainingClients clients) {
    return clients.summary()
        + clients
            .traffic()
            .map(
                traffic ->
                    "; watchers: "
                        + traffic.watchers()
                        + ", requests per second: "
                        + Math.round(traffic.requestsPerSecond()))
            .orElse("");
  }

  private String remarks() {
    return Stream.concat(
            clients()
                .filter(remaining -> !remaining.haveLeft())
                .map(RemainingClients::summary)
                .stream(),
            activity.stream().flatMap(now -> now.warnings().stream()).limit(3))
        .map(remark -> "; " + remark)
        .collect(Collectors.joining());
  }

  private static Optional<Long> boxed(OptionalLong value) {
    return value.stream().boxed().findFirst();
  }
}
