package io.lodestone.migrate.cutover;

import io.lodestone.api.LodestoneException;
import io.lodestone.client.CompactionProbe;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.lockstep.RevisionReplaySink;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.seed.DestinationSeeding;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Optional;

/**
 * A method whose destination runs, and follows the source until the cutover. Confined to the
 * migration's thread.
 */
public abstract class FollowingMethod extends NewClusterMethod {
  private Optional<SourceFollowing> following = Optional.empty();

  protected FollowingMethod(MigrationContext migration) {
    super(migration);
  }

  /** Gives the destination its initial data, and returns the stream of the changes after them. */
  protected abstract RevisionStream writeBase() throws IOException, InterruptedException;

  /** Starts the seeded destination unless it runs, and connects to it. */
  protected abstract RunningDestination startDestination() throws IOException, InterruptedException;

  @Override
  public final void seed() throws IOException, InterruptedException {
    boolean resumed = migration.journal().state().seeded().isPresent();
    Optional<RevisionStream> afterBase = resumed ? Optional.empty() : Optional.of(writeBase());
    long seeded = migration.journal().state().seeded().orElseThrow();
    transition.machines().prepare();
    tracker.waitFor("the destination to answer");
    RunningDestination started = startDestination();
    transition.adopt(started::close);
    if (!resumed) {
      requireAt(started.revision(), seeded);
    } else if (started instanceof DestinationReplay replay) {
      requireSameHistory(replay.sink(), seeded);
    }
    RevisionStream stream = afterBase.isPresent() ? afterBase.get() : openAfter(started.revision());
    following = Optional.of(resources.register(new SourceFollowing(migration, stream, started)));
  }

  private RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    RevisionStream stream = sourceChanges().openAfter(revision);
    resources.register(stream::close);
    return stream;
  }

  /** Implements {@link #writeBase} with data directories. */
  protected final RevisionStream writeDirectories(DestinationSeeding seeding)
      throws IOException, InterruptedException {
    if (migration.journal().state().phase().equals(Optional.of(Phase.SEED))) {
      seeding.discard();
    }
    preflight(Optional.empty());
    RevisionStream stream = openAtBase(sourceChanges());
    seeding.write(stream, source);
    return stream;
  }

  /** Changes of users bring no new base, since they are copied once, at the cutover. */
  protected final RevisionSource sourceChanges() throws IOException {
    return MigrationContext.changesOf(
        source, migration.following(MigrationDirectory.SPOOL).withOwnAuthChanges(() -> true));
  }

  @Override
  public final void catchUp() throws IOException, InterruptedException {
    following.orElseThrow().catchUp();
  }

  @Override
  public final void followUntilCutover() throws IOException, InterruptedException {
    following.orElseThrow().followUntilCutover();
  }

  @Override
  public final Optional<FencedSteps> prepareCutover() throws IOException, InterruptedException {
    if (options.fillsRunningCluster() && tracker.stage() != Stage.FENCED) {
      guardDestination(); // The source may have got its guard since the start.
    }
    following.orElseThrow().prepareCutover(transition);
    return Optional.of(following.orElseThrow());
  }

  /**
   * Fails if somebody has written to the destination, or if a lease has expired there, while no run
   * was active.
   */
  private void requireSameHistory(RevisionReplaySink sink, long seeded)
      throws IOException, InterruptedException {
    long reached = sink.revision();
    if (reached < seeded) {
      requireAt(reached, seeded);
    }
    long head = source.revision();
    if (reached > head) {
      throw wentAnotherWay("the destination is at revision " + reached + ", the source at " + head);
    }
    long compacted = new CompactionProbe(source).compactRevision();
    if (compacted >= reached) {
      return; // the source cannot say any more; following it will ask for a new base
    }
    sink.compact(compacted);
    if (migration.hashesInFence() && !migration.comparison().keysAt(reached).equal()) {
      throw wentAnotherWay("the destination's revision " + reached + " differs from the source's");
    }
  }

  private static LodestoneException wentAnotherWay(String what) {
    return new LodestoneException(
            what
                + ": a lease expired while the migration was not running, or another client wrote to it",
            "abort, and start over with a new migration directory and fresh data directories")
        .remediedBy(MigrationRemedy.ABORT, MigrationRemedy.DIRECTORY);
  }
}
