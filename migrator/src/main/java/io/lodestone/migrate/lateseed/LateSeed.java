package io.lodestone.migrate.lateseed;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.Endpoint;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.cutover.FenceAndDrain;
import io.lodestone.migrate.cutover.NewClusterMethod;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.follow.CatchUpReplication;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.LeasesAndCompaction;
import io.lodestone.migrate.journal.JournalEntry.Event;
import io.lodestone.migrate.journal.MigrationState;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.proof.CutoverVerification;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.seed.DestinationSeeding;
import io.lodestone.migrate.seed.OfflineDestinationWriter;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * For a source that writes faster than a running destination can replay. Its changes are added to
 * the destination's data files until the fence. Then the files are completed and the destination is
 * started, while writers wait. A run that ends before the cutover leaves the next one to write them
 * again. Confined to the migration's thread.
 */
public final class LateSeed extends NewClusterMethod implements FencedSteps {
  private Optional<Copy> copy = Optional.empty();
  private Optional<CutoverVerification> verification = Optional.empty();
  private boolean cutoverDue;

  private record Copy(
      OfflineDestinationWriter writer,
      LeaseCompletion leases,
      CatchUpReplication replication,
      FenceAndDrain fencing) {}

  public LateSeed(MigrationContext migration) {
    super(migration);
  }

  /**
   * Whether this run must seed late. Completed data can be used as long as the source stays fenced.
   */
  public static boolean isNeeded(MigrationContext migration) {
    MigrationState state = migration.journal().state();
    if (state.opened() || migration.options().seed().isEmpty()) {
      return false;
    }
    boolean completed = state.late() && state.fenced() && state.seeded().isPresent();
    return migration.source().isKine()
        || ((migration.options().settings().lateSeed() || state.late()) && !completed);
  }

  @Override
  public void seed() throws IOException, InterruptedException {
    cutoverDue = migration.isCutoverDue();
    DestinationSeeding seeding = new DestinationSeeding(options.seed().orElseThrow(), tracker);
    startOver(seeding);
    preflight(Optional.empty());
    RevisionStream stream =
        openAtBase(
            MigrationContext.changesOf(source, migration.following(MigrationDirectory.SPOOL)));
    OfflineDestinationWriter writer = seeding.destinationWriter(source);
    resources.register(writer::close);
    LeaseCompletion leases = new LeaseCompletion(writer);
    CatchUpReplication replication =
        new CatchUpReplication(stream, leases, source::revision, tracker);
    copy =
        Optional.of(
            new Copy(
                writer, leases, replication, new FenceAndDrain(migration.fence(), replication)));
    replication.takeBase();
  }

  /** Lifts the fence of an earlier run, since seeding takes too long for writers to wait. */
  private void startOver(DestinationSeeding seeding) throws IOException, InterruptedException {
    MigrationState state = migration.journal().state();
    if (state.fenced()) {
      migration.fence().lower();
      tracker.recordResult(Event.UNFENCED, Map.of());
    }
    if (!state.late()) {
      migration.journal().record(Event.SEEDING_LATE, Map.of());
    }
    if (state.hasReached(Phase.SEED)) {
      stopDestination(migration.hooks(), options.settings().hooks().stop());
      seeding.discard();
    }
  }

  /** Stops the destination, whose data are about to be replaced. Fails if a member still runs. */
  private void stopDestination(HookRunner hooks, Optional<String> command)
      throws IOException, InterruptedException {
    if (destination.endpoints().stream().anyMatch(this::answers)) {
      hooks.run("stop", command);
    }
    for (Endpoint endpoint : destination.endpoints()) {
      if (answers(endpoint)) {
        throw new LodestoneException(
                "the destination's member at "
                    + endpoint
                    + " is still running on data that must be rewritten",
                "stop every member of the destination, then run again; with a stop command, the"
                    + " migration does this for you")
            .remediedBy(MigrationRemedy.STOP_COMMAND);
      }
    }
  }

  private boolean answers(Endpoint endpoint) {
    return destination.isRunning(endpoint);
  }

  /**
   * Whether the data have the source's users and roles. etcd 3.4 does not count their changes, so
   * they are compared once the destination runs.
   */
  private boolean hasTheUsers(OfflineDestinationWriter writer) {
    return source.authState().stream().allMatch(writer.authState()::equals);
  }

  @Override
  public void catchUp() throws IOException, InterruptedException {
    copy.orElseThrow().replication().catchUp();
  }

  @Override
  public void followUntilCutover() throws IOException, InterruptedException {
    copy.orElseThrow().replication().followUntilCutover(cutoverDue);
  }

  @Override
  public Optional<FencedSteps> prepareCutover() throws IOException, InterruptedException {
    Copy files = copy.orElseThrow();
    migration.fence().prepare();
    transition.prepare(files.replication()::closeUpAfter);
    do {
      files.replication().closeUp(); // users that were changed come with a new base, within seconds
    } while (!hasTheUsers(files.writer()));
    return Optional.of(this);
  }

  @Override
  public long fence() throws IOException, InterruptedException {
    return copy.orElseThrow().fencing().fence();
  }

  @Override
  public void drain(long last) throws IOException, InterruptedException {
    Copy files = copy.orElseThrow();
    files.fencing().drain(last);
    if (!hasTheUsers(files.writer())) {
      throw new LodestoneException(
          "the source's users or roles changed just as it was fenced",
          "do not change them during the cutover, and request it again");
    }
    tracker.enter(Phase.LATE_SEED);
    if (!source.isKine()) {
      files.leases().addMissing(source);
    }
    files.writer().finish();
    startMembers();
    DestinationReplay replay = DestinationReplay.connect(migration);
    transition.adopt(replay::close);
    verification = Optional.of(resources.register(new CutoverVerification(migration, replay)));
    requireAt(replay.revision(), last);
    replay.enterFence(FenceAndDrain.TIMEOUT);
  }

  @Override
  public void align() throws IOException, InterruptedException {
    if (!source.isKine()) {
      verification
          .orElseThrow()
          .requireSameUsers(
              "do not change them while writers wait, then request the cutover again");
      verification.orElseThrow().align(LeasesAndCompaction.of(source, -1));
    }
  }

  @Override
  public void prove(long last) throws IOException, InterruptedException {
    verification.orElseThrow().requireRoom();
    verification.orElseThrow().prove(last);
  }

  /** Returns true, since the seed has a checkpoint for every lease. */
  @Override
  public boolean holdsLeases() {
    return true;
  }

  /** Does nothing, since the destination takes writes from its start. */
  @Override
  public void open() {}
}
