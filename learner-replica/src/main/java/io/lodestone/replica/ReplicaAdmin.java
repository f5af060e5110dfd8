package io.lodestone.replica;

import com.google.common.base.Enums;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.replicapb.CompareHoldersRequest;
import io.lodestone.api.replicapb.LeaseHolderChanges;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.api.replicapb.RollForwardRequest;
import io.lodestone.concurrent.Threads;
import io.lodestone.replica.remedy.ReplicaRemedy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.revisions.files.BulkWork;
import io.lodestone.revisions.files.DiskReserve;
import io.lodestone.server.forward.ReplicaAdminService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the calls that control a running replica. They run on threads of their own, since
 * they may wait for a new base, which replaces the server that they came through. Thread-safe.
 */
@NullMarked
final class ReplicaAdmin implements ReplicaAdminService.Commands, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaAdmin.class);

  /** A source that is written to shows a sign of life more often than this. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  /**
   * How long a promotion waits for that silence, which is enough for the last flush of an agent.
   */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

  private static final long POLL_MILLIS = 20;
  private static final int THREADS = 2;

  private final Upstream source;
  private final ServedEngine served;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, Threads.daemons("replica-admin"));

  /** Comparisons may take long, and must not keep a promotion waiting. */
  private final ExecutorService comparisons =
      Executors.newFixedThreadPool(THREADS, Threads.daemons("replica-compare"));

  private volatile boolean droppedLeasedKeys;
  private volatile Optional<Promotable> promotable = Optional.empty();
  private volatile Optional<StandbyFollower> standby = Optional.empty();
  private volatile Optional<ReplicaResponse> promoted = Optional.empty();

  private interface Command {
    void run() throws IOException, InterruptedException;
  }

  ReplicaAdmin(Upstream source, ServedEngine served) {
    this.source = source;
    this.served = served;
  }

  /** Sets the follower that the calls are about. */
  void control(SourceFollower follower) {
    promotable =
        Optional.of(follower).filter(Promotable.class::isInstance).map(Promotable.class::cast);
    standby =
        Optional.of(follower)
            .filter(StandbyFollower.class::isInstance)
            .map(StandbyFollower.class::cast);
  }

  @Override
  public ReplicaResponse status() {
    return promoted.orElseGet(source::status).toBuilder().setRevision(served.revision()).build();
  }

  @Override
  public CompletableFuture<ReplicaResponse> pause() {
    return submit(() -> standby().pause());
  }

  @Override
  public CompletableFuture<ReplicaResponse> resume() {
    return submit(() -> standby().unpause());
  }

  @Override
  public CompletableFuture<ReplicaResponse> rollForward(RollForwardRequest request) {
    return submit(() -> standby().rollForward(target(request)));
  }

  @Override
  public CompletableFuture<ReplicaResponse> compareHolders(CompareHoldersRequest request) {
    Duration budget = Duration.ofMillis(request.getBudgetMillis());
    return CompletableFuture.supplyAsync(() -> statusWithHolders(budget), comparisons);
  }

  private ReplicaResponse statusWithHolders(Duration budget) {
    try {
      ReplicaResponse.Builder response = status().toBuilder();
      holderChanges(budget).ifPresent(response::setHolderChanges);
      return response.build();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(ErrorCode.STOPPED);
    }
  }

  private Optional<LeaseHolderChanges> holderChanges(Duration budget) throws InterruptedException {
    return standby.isPresent() && promoted.isEmpty()
        ? standby.get().holderChanges(budget)
        : Optional.empty();
  }

  private static RecoveryTarget target(RollForwardRequest request) {
    return switch (request.getPointCase()) {
      case REVISION -> RecoveryTarget.of(request.getRevision());
      case TIME_MILLIS -> RecoveryTarget.of(Instant.ofEpochMilli(request.getTimeMillis()));
      case BEFORE ->
          RecoveryTarget.beforeLast(
              Enums.getIfPresent(RecoveryTarget.Incident.class, request.getBefore())
                  .toJavaUtil()
                  .orElseThrow(
                      () ->
                          new LodestoneException(
                              "the standby does not know that kind of incident",
                              "name a revision or a time")));
      case POINT_NOT_SET -> RecoveryTarget.NEWEST;
    };
  }

  private StandbyFollower standby() {
    if (promoted.isPresent()) {
      throw new LodestoneException(
          "this server has been promoted, and follows nothing", "name a standby");
    }
    return standby.orElseThrow(
        () ->
            new LodestoneException(
                "this replica follows a running cluster, so it cannot stay behind",
                "use a standby, which follows a backup repository"));
  }

  @Override
  public CompletableFuture<ReplicaResponse> promote(PromoteRequest request) {
    return submit(
        () -> {
          BulkWork.Suspension fullSpeed = BulkWork.suspendPacing();
          DiskReserve.Release reserve = DiskReserve.release();
          try (fullSpeed;
              reserve) {
            promoteOnce(request);
          }
        });
  }

  private synchronized void promoteOnce(PromoteRequest request)
      throws IOException, InterruptedException {
    if (promoted.isPresent()) {
      if (request.getDropLeasedKeys() && !droppedLeasedKeys) {
        throw new LodestoneException(
            "this server has been promoted already, with its leased keys",
            "revoke their leases: 'etcdctl lease list' shows them");
      }
      return;
    }
    Promotable follower =
        promotable.orElseThrow(
            () ->
                new LodestoneException(
                    "a Raft learner cannot be promoted while it runs",
                    "stop it, and promote its data directory"));
    long bump = request.getBumpRevisions();
    if (bump < 0 || bump > Long.MAX_VALUE / 4) {
      throw new LodestoneException(
          "cannot skip " + bump + " revisions", "give a number from 0 to a few billion");
    }
    if (!request.getForce()) {
      awaitSilence();
    }
    ServedEngine.Promoted done = served.promote(follower, request);
    droppedLeasedKeys = request.getDropLeasedKeys();
    ReplicaResponse.Builder result = source.status().toBuilder();
    done.holderChanges().map(StandbyHolders::encode).ifPresent(result::setHolderChanges);
    promoted =
        Optional.of(
            result
                .setRole(ReplicaResponse.Role.PROMOTED)
                .setPromotedAtRevision(done.revision())
                .setFault(served.faultOfPromotion())
                .build());
  }

  /**
   * The caller has probed the source. This catches one that is alive but out of the caller's reach.
   */
  private void awaitSilence() throws InterruptedException {
    long began = System.nanoTime();
    while (Duration.between(source.lastSignOfLife(), Instant.now()).abs().compareTo(SILENCE) < 0) {
      if (System.nanoTime() - began > LONGEST_WAIT.toNanos()) {
        throw new LodestoneException(
                "the source is alive: it had a quorum within the last "
                    + SILENCE.toSeconds()
                    + " seconds",
                "stop it first; force the promotion only if its clients cannot reach it")
            .remediedBy(ReplicaRemedy.FORCE_PROMOTION);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private CompletableFuture<ReplicaResponse> submit(Command command) {
    return CompletableFuture.supplyAsync(() -> run(command), threads);
  }

  private ReplicaResponse run(Command command) {
    try {
      command.run();
      return status();
    } catch (LodestoneException e) {
      return status().toBuilder()
          .setRefusal(String.valueOf(e.getMessage()))
          .setHint(e.hint())
          .setForceable(e.remedies().contains(ReplicaRemedy.FORCE_PROMOTION))
          .build();
    } catch (IOException | UncheckedIOException e) {
      LOG.atError().setCause(e).log("a command has failed");
      return status().toBuilder()
          .setRefusal("the replica could not read or write a file: " + FailureText.of(e))
          .setHint("see the replica's log")
          .build();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException(ErrorCode.STOPPED);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    comparisons.shutdownNow();
  }
}
