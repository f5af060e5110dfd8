package io.lodestone.console.monitor;

import io.lodestone.api.LodestoneException;
import io.lodestone.api.Shortfall;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.Endpoint;
import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Formats;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationReport.PhaseTime;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.Shortfalls;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of a migration, from the journal and the status in its directory. Immutable.
 *
 * @param phase empty if it has not started
 * @param phases as they were entered; a phase may come several times
 * @param fenced whether writes on the source are stopped
 * @param cutOver whether clients may have written to the destination
 * @param replay how the destination follows; empty unless a process has reported it just now
 * @param rehearsedMillis how long the comparison took that was made while clients still wrote
 * @param proof how both sides were proved equal at the cutover
 * @param switchFailed whether the clients are still to be sent to the side that takes the writes
 */
public record MigrationOverview(
    List<String> destination,
    Optional<Phase> phase,
    Optional<MigrationOutcome> outcome,
    List<PhaseTime> phases,
    boolean fenced,
    boolean cutOver,
    Optional<Replay> replay,
    OptionalLong rehearsedMillis,
    Optional<String> proof,
    OptionalLong writersWaitedMillis,
    Optional<Failure> failure,
    OptionalLong rollbackWaitedMillis,
    Optional<MigrationActivity> activity,
    List<String> warnings,
    boolean switchFailed) {
  /** A process that replays writes its status more often than this. */
  private static final Duration FRESH = Duration.ofSeconds(10);

  /**
   * How the destination follows the source.
   *
   * @param secondsToCatchUp empty if it never does at these rates
   */
  public record Replay(
      long sourceRevision,
      long lagRevisions,
      double writtenPerSecond,
      double replayedPerSecond,
      OptionalLong secondsToCatchUp) {}

  /** Reads the directory. If that fails, the result has the failure. */
  public static MigrationOverview read(MigrationOptions options, Instant now) {
    return read(options, ClusterStatus.UNKNOWN, now);
  }

  /** The same, with the journal's fence checked against what the members of the source say. */
  public static MigrationOverview read(
      MigrationOptions options, ClusterStatus source, Instant now) {
    MigrationDirectory directory = new MigrationDirectory(options.directory());
    try {
      MigrationReport report = MigrationReport.of(directory.entriesIfBegun());
      Optional<Replay> replay =
          directory
              .status()
              .filter(status -> status.at().plus(FRESH).isAfter(now) && !report.state().opened())
              .filter(
                  status -> report.lastFailure().isEmpty() && report.state().outcome().isEmpty())
              .map(MigrationOverview::replay);
      Optional<Shortfall> failedSwitch = directory.failedSwitch();
      Optional<Failure> failure =
          report
              .lastFailure()
              .map(
                  message ->
                      new LodestoneException(
                          message, "fix the cause and run 'lodestone migrate run' again"))
              .or(
                  () ->
                      failedSwitch.map(
                          undone -> new LodestoneException(undone.description(), undone.hint())))
              .map(Failure::of);
      List<String> warnings = new ArrayList<>(directory.warnings());
      Shortfalls.of(directory.entriesIfBegun())
          .forEach(undone -> warnings.add(undone.description()));
      return of(
          options,
          source,
          report,
          replay,
          failure,
          directory.activity(),
          warnings,
          failedSwitch.isPresent());
    } catch (IOException | LodestoneException e) {
      return of(
          options,
          source,
          MigrationReport.of(List.of()),
          Optional.empty(),
          Optional.of(Failure.of(e)),
          Optional.empty(),
          List.of(),
          false);
    }
  }

  private static Replay replay(MigrationStatus status) {
    return new Replay(
        status.sourceRevision(),
        status.lagRevisions(),
        status.writtenPerSecond(),
        status.replayedPerSecond(),
        status.secondsToCatchUp());
  }

  private static MigrationOverview of(
      MigrationOptions options,
      ClusterStatus source,
      MigrationReport report,
      Optional<Replay> replay,
      Optional<Failure> failure,
      Optional<MigrationActivity> activity,
      List<String> warnings,
      boolean switchFailed) {
    MigrationState state = report.state();
    return new MigrationOverview(
        options.destination().endpoints().stream().map(Endpoint::toString).toList(),
        state.phase(),
        state.outcome(),
        report.phases(),
        state.fenced() && !isUnfenced(source, state, options.settings().fence()),
        state.opened(),
        replay,
        report.rehearsedMillis(),
        report.proof(),
        report.writersWaitedMillis(),
        failure,
        report.rollbackWaitedMillis(),
        activity,
        warnings,
        switchFailed);
  }

  /**
   * Whether the cluster shows that the journal's fence is gone. That happens if the cluster was
   * restored, or its alarm disarmed by hand. Only an alarm can be seen; any other fence counts as
   * gone once the revision has moved after the migration's end.
   */
  private static boolean isUnfenced(ClusterStatus source, MigrationState state, FenceKind fence) {
    if (source.fullest().isEmpty() || source.alarms().contains(AlarmType.CORRUPT.name())) {
      return false;
    }
    return fence == FenceKind.ALARM
        || (state.outcome().isPresent()
            && !state.finalRevision().equals(OptionalLong.of(source.revision())));
  }

  /** Whether {@code migrate finish} has given up the way back that the migration kept. */
  public boolean gaveUpRollback() {
    return outcome.equals(Optional.of(MigrationOutcome.DONE))
        && phases.stream().anyMatch(passed -> passed.phase() == Phase.REVERSE_SYNC);
  }

  /** Whether the cutover command has failed, and can be run again. */
  public boolean cutoverFailed() {
    return switchFailed && !rollbackFailed();
  }

  /** Whether the rollback command has failed, and can be run again. */
  public boolean rollbackFailed() {
    return switchFailed && outcome.equals(Optional.of(MigrationOutcome.ROLLED_BACK));
  }

  /** Who still uses the side that was left; empty unless a process watches it. */
  public Optional<RemainingClients> clients() {
    return activity.flatMap(MigrationActivity::clients);
  }

  /** How long writers waited for the rollback, or would wait for one now, in words. */
  public String rollbackPause() {
    if (rollbackWaitedMillis.isPresent()) {
      return Formats.seconds(rollbackWaitedMillis.getAsLong() / 1000.0);
    }
    return activity
        .flatMap(MigrationActivity::rollback)
        .filter(forecast -> forecast.obstacle().isEmpty())
        .map(forecast -> "about " + Formats.seconds(forecast.waitMillis() / 1000.0))
        .orElse(Formats.UNKNOWN);
  }

  /** When the destination will have caught up, in words. */
  public String estimate() {
    if (replay.isEmpty()) {
      return Formats.UNKNOWN;
    }
    OptionalLong seconds = replay.get().secondsToCatchUp();
    if (phase.equals(Optional.of(Phase.STEADY))
        && replay.get().lagRevisions() <= replay.get().writtenPerSecond()) {
      return "caught up";
    }
    return seconds.isPresent()
        ? "in about " + Formats.seconds((double) seconds.getAsLong())
        : "falling behind";
  }

  /** The state in one or two words. */
  public String label() {
    if (failure.isPresent()) {
      return "failed";
    }
    return outcome.map(Formats::words).or(() -> phase.map(Formats::words)).orElse("not started");
  }
}
