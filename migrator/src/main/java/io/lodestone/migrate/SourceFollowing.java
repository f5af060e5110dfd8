package io.lodestone.migrate;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.BackgroundTask;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.revisions.RevisionStream;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a running destination up to date until the cutover is asked for, then fences the source and
 * proves both equal. Everything that can be done before the fence is done there. Used once.
 */
@NullMarked
final class SourceFollowing implements AutoCloseable {
  /** A shell command that does nothing. It is run early, since the first one takes longest. */
  private static final String NOTHING = ":";

  private static final int USER_COPIES = 5;

  private final MigrationContext migration;
  private final MigrationStateTracker tracker;
  private final RunningDestination destination;
  private final CatchUpReplication replication;
  private final CutoverVerification verification;
  private final UserTransfer users;

  SourceFollowing(
      MigrationContext migration, RevisionStream stream, RunningDestination destination) {
    this.migration = migration;
    this.tracker = migration.tracker();
    this.destination = destination;
    this.replication =
        new CatchUpReplication(stream, destination, migration.source()::revision, tracker);
    this.verification = new CutoverVerification(migration, destination);
    this.users = new UserTransfer(migration, destination);
  }

  /** When this returns, the source is fenced, and the destination is its equal. */
  void run(boolean atOnce) throws IOException, InterruptedException {
    if (mayTurnLate()) {
      replication.endingWhenOutrun();
    }
    tracker.enter(Phase.CATCH_UP);
    replication.catchUp();
    tracker.enter(Phase.STEADY);
    replication.followUntilCutover(atOnce);
    if (!tracker.journal().state().fenced()) {
      prepare();
    } else if (migration.options().fence() != FenceKind.AUTH) {
      copyUsers();
    }
    destination.enterFence(FenceAndDrain.TIMEOUT);
    long last =
        new FenceAndDrain(migration.source(), migration.fence(), replication, tracker).run();
    try (BackgroundTask<Boolean> unchanged =
        BackgroundTask.start("migrate-users", users::areUnchanged)) {
      verification.prove(last);
      if (!unchanged.result()) {
        throw usersKeepChanging();
      }
    }
  }

  private void prepare() throws IOException, InterruptedException {
    migration.fence().prepare();
    copyUsers();
    verification.rehearse(replication);
    if (copyUsers()) {
      verification.rehearse(replication);
    }
    migration.hooks().run("rehearsal", Optional.of(NOTHING));
    destination.hurry();
    long target;
    do {
      target = destination.revision();
      replication.closeUp();
    } while (!verification.hasSeen(target));
  }

  /** Returns whether there was anything to copy. */
  @CanIgnoreReturnValue
  private boolean copyUsers() throws IOException, InterruptedException {
    int copies = 0;
    while (users.copyIfChanged()) {
      if (++copies == USER_COPIES) {
        throw usersKeepChanging();
      }
      replication.closeUp();
    }
    return copies > 0;
  }

  private static LodestoneException usersKeepChanging() {
    return new LodestoneException(
            "the source's users or roles changed during the cutover",
            "do not change them during the cutover, and request it again")
        .remediedBy(MigrationRemedy.CUTOVER);
  }

  /** A late seed is not chosen if a person would have to stop the destination. */
  private boolean mayTurnLate() {
    MigrationOptions options = migration.options();
    return destination instanceof DestinationReplay
        && options.seed().isPresent()
        && options.strategy().method() == MigrationMethod.BY_API
        && options.hooks().stop().isPresent()
        && options.fence() != FenceKind.AUTH
        && !tracker.journal().state().fenced();
  }

  @Override
  public void close() {
    verification.close();
  }
}
