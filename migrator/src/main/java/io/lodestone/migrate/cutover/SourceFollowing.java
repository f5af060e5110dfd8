package io.lodestone.migrate.cutover;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Harm;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.CompactionProbe;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.PreparedTask;
import io.lodestone.migrate.FenceKind;
import io.lodestone.migrate.MigrationMethod;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.follow.CatchUpReplication;
import io.lodestone.migrate.follow.DestinationReplay;
import io.lodestone.migrate.follow.LeasesAndCompaction;
import io.lodestone.migrate.follow.RaftIndexLead;
import io.lodestone.migrate.follow.RunningDestination;
import io.lodestone.migrate.follow.UserTransfer;
import io.lodestone.migrate.plan.MigrationHarms;
import io.lodestone.migrate.proof.CutoverVerification;
import io.lodestone.migrate.remedy.MigrationRemedy;
import io.lodestone.migrate.run.FencedSteps;
import io.lodestone.migrate.run.MigrationContext;
import io.lodestone.migrate.run.MigrationStateTracker;
import io.lodestone.revisions.RevisionStream;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Keeps a running destination up to date until the cutover is asked for, then fences the source and
 * proves both equal. Everything that can be done before the fence is done there. Used once.
 */
final class SourceFollowing implements FencedSteps, Closeable {
  private static final int USER_COPIES = 5;
  private static final Duration SMALL_DIGEST_LAG = Duration.ofMillis(30);

  /** Over a long distance, the digests' lag never becomes small. */
  private static final int DIGEST_ROUNDS = 20;

  private final MigrationContext migration;
  private final MigrationStateTracker tracker;
  private final RunningDestination destination;
  private final CatchUpReplication replication;
  private final CutoverVerification verification;
  private final UserTransfer users;
  private final RaftIndexLead raftIndex;
  private final FenceWarmUp warmUp;
  private final FenceAndDrain fencing;

  private final PreparedTask<Boolean> usersUnchanged;
  private Optional<PreparedTask<Set<LeaseId>>> leases = Optional.empty();
  private Optional<PreparedTask<Long>> compacted = Optional.empty();

  SourceFollowing(
      MigrationContext migration, RevisionStream stream, RunningDestination destination) {
    this.migration = migration;
    this.tracker = migration.tracker();
    this.destination = destination;
    this.replication =
        new CatchUpReplication(stream, destination, migration.source()::revision, tracker);
    this.verification = new CutoverVerification(migration, destination);
    this.users = new UserTransfer(migration, destination);
    this.raftIndex = new RaftIndexLead(migration, destination);
    this.warmUp = new FenceWarmUp(migration.source(), migration.destination());
    this.fencing = new FenceAndDrain(migration.fence(), replication);
    this.usersUnchanged = new PreparedTask<>("migrate-users", users::areUnchanged);
  }

  void catchUp() throws IOException, InterruptedException {
    if (mayTurnLate()) {
      replication.endingWhenOutrun();
    }
    replication.catchUp();
  }

  void followUntilCutover() throws IOException, InterruptedException {
    warmUp.start();
    replication.followUntilCutover(migration.isCutoverDue(), raftIndex);
  }

  void prepareCutover(ClusterTransition transition) throws IOException, InterruptedException {
    if (!tracker.journal().state().fenced()) {
      prepare(transition);
    } else if (migration.options().settings().fence() != FenceKind.AUTH) {
      copyUsers();
    }
    warmUp.stop();
    destination.enterFence(FenceAndDrain.TIMEOUT);
    // Both are asked for while the source's last revisions are on their way.
    EtcdConnection source = migration.source();
    long known = destination.compactRevision();
    leases = Optional.of(fencing.onceFenced("migrate-leases", source::leasesOfLastMember));
    compacted =
        Optional.of(
            fencing.onceFenced(
                "migrate-compaction", () -> new CompactionProbe(source).compactRevision(known)));
  }

  @Override
  public long fence() throws IOException, InterruptedException {
    return fencing.fence();
  }

  @Override
  public void drain(long last) throws IOException, InterruptedException {
    fencing.drain(last);
  }

  @Override
  public void align() throws IOException, InterruptedException {
    usersUnchanged.release();
    Set<LeaseId> live = leases.orElseThrow().result();
    requireSafeLocks(() -> live);
    verification.align(new LeasesAndCompaction(live, compacted.orElseThrow().result()));
  }

  @Override
  public void prove(long last) throws IOException, InterruptedException {
    verification.prove(last);
    if (!usersUnchanged.result()) {
      throw usersKeepChanging();
    }
  }

  @Override
  public boolean holdsLeases() {
    return destination.holdsLeases();
  }

  @Override
  public void open() throws IOException, InterruptedException {
    destination.open();
  }

  private void requireSafeLocks(Supplier<Set<LeaseId>> live) {
    migration.requireAccepted(
        Harm.Kind.TWO_LOCK_HOLDERS,
        () -> MigrationHarms.of(migration).ofLocks(destination.holdsLeases(), live));
  }

  private void prepare(ClusterTransition transition) throws IOException, InterruptedException {
    tracker.waitFor("the comparison of both sides; clients still write");
    migration.requireAccepted(
        Harm.Kind.V2_KEYS_LEFT_BEHIND, MigrationHarms.of(migration)::ofV2Keys);
    requireSafeLocks(migration.source()::leases);
    verification.requireRoom();
    migration.fence().prepare();
    copyUsers();
    raftIndex.secure(replication);
    verification.rehearse(replication);

    // Without digests, writers wait for HashKV, beside which uncompiled code matters little.
    if (verification.hasRunningDigests()) {
      destination.hurry();
      warmUp.await(replication);
    }
    if (copyUsers()) {
      verification.rehearse(replication);
    }
    transition.prepare(replication::closeUpAfter);
    migration.hooks().prepare(migration.options().settings().hooks().cutover());
    raftIndex.secure(replication); // The steps above can take minutes.
    destination.hurry();
    closeUp();
  }

  /**
   * Follows until neither the destination nor the digests are far behind. Measuring the lag holds
   * revisions back. If etcd then applies more than 128 at once, its watches catch up only after up
   * to 100 ms, and that is waited for before the fence.
   */
  private void closeUp() throws IOException, InterruptedException {
    long target;
    do {
      target = destination.revision();
      replication.closeUp();
    } while (!verification.hasSeen(target));
    replication.carry(Duration.ZERO);
    for (int round = 0; round < DIGEST_ROUNDS; round++) {
      if (digestLag().compareTo(SMALL_DIGEST_LAG) < 0) {
        return;
      }
    }
  }

  /**
   * Follows until the digests have what the destination has now, and returns how long that took. If
   * it was long, a fast source has left them far behind again.
   */
  private Duration digestLag() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    long target = destination.revision();
    replication.followUntil(() -> verification.hasSeen(target));
    return Duration.ofNanos(System.nanoTime() - begun);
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
        && options.settings().method() == MigrationMethod.BY_API
        && options.settings().hooks().stop().isPresent()
        && options.settings().fence() != FenceKind.AUTH
        && !tracker.journal().state().fenced();
  }

  @Override
  public void close() {
    warmUp.stop();
    verification.close();
    usersUnchanged.close();
    leases.ifPresent(PreparedTask::close);
    compacted.ifPresent(PreparedTask::close);
    migration.hooks().endPrepared();
  }
}
