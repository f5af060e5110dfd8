package io.lodestone.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Target;
import io.lodestone.api.replicapb.CompareHoldersRequest;
import io.lodestone.api.replicapb.LeaseHolderChanges;
import io.lodestone.api.replicapb.PauseRequest;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.api.replicapb.ReplicaAdminGrpc;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.api.replicapb.ReplicaStatusRequest;
import io.lodestone.api.replicapb.ResumeRequest;
import io.lodestone.api.replicapb.RollForwardRequest;
import io.lodestone.concurrent.Retries;
import io.lodestone.concurrent.Threads;
import io.lodestone.revisions.leases.HolderChanges;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a running replica or standby for its state, pauses it, rolls it forward, and promotes it.
 * With authentication on, the user needs the root role. A refusal is a {@link LodestoneException}
 * with the replica's hint. Thread-safe.
 *
 * <pre>{@code
 * try (EtcdConnection standby = EtcdConnection.open(ClientOptions.of("10.0.1.9:2379"))) {
 *   new ReplicaControl(standby).promote(new QuorumProbe(lostCluster), ReplicaControl.DEFAULT_BUMP);
 * }
 * }</pre>
 */
@NullMarked
public final class ReplicaControl {
  /** More revisions than a cluster makes in the seconds by which its copy lags behind. */
  public static final long DEFAULT_BUMP = 1_000_000;

  /** A standby may have to load a whole base first. */
  private static final Duration LONGEST_COMMAND = Duration.ofHours(1);

  private static final int ATTEMPTS = 6;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(4);

  private final EtcdConnection replica;
  private final Endpoint endpoint;
  private final boolean dropLeasedKeys;

  /**
   * The result of a promotion.
   *
   * @param answering the members of the source that still respond without a quorum
   * @param holderChanges as from {@link ReplicaControl#holderChanges}; none if the leased keys were
   *     dropped
   */
  public record Promotion(
      ReplicaState state, List<String> answering, Optional<HolderChanges> holderChanges) {}

  /** Talks to the first endpoint of {@code replica}, which the caller closes. */
  public ReplicaControl(EtcdConnection replica) {
    this(replica, false);
  }

  private ReplicaControl(EtcdConnection replica, boolean dropLeasedKeys) {
    this.dropLeasedKeys = dropLeasedKeys;
    this.replica = replica;
    this.endpoint = replica.endpoints().get(0);
  }

  /**
   * Returns a control whose promotions delete all leases and their keys. Running clients then
   * notice the loss of their leases, and register or campaign again.
   */
  public ReplicaControl withoutLeasedKeys() {
    return new ReplicaControl(replica, true);
  }

  /** Names the replica for a plan. */
  public Target target() {
    return new Target.Named("replica", endpoint.toString());
  }

  /** Returns the state; empty if the server is no replica. */
  public Optional<ReplicaState> status() {
    return askStatus().map(ReplicaState::of);
  }

  private Optional<ReplicaResponse> askStatus() {
    try {
      return Optional.of(
          replica.ask(
              endpoint,
              ReplicaAdminGrpc.getStatusMethod(),
              ReplicaStatusRequest.getDefaultInstance()));
    } catch (LodestoneException e) {
      if (CallFailures.isUnimplemented(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Keeps a standby at its present revision, also after a restart. */
  public ReplicaState pause() throws InterruptedException {
    return ReplicaState.of(
        command(ReplicaAdminGrpc.getPauseMethod(), PauseRequest.getDefaultInstance()));
  }

  /** Lets a paused standby follow again, with its delay. */
  public ReplicaState resume() throws InterruptedException {
    return ReplicaState.of(
        command(ReplicaAdminGrpc.getResumeMethod(), ResumeRequest.getDefaultInstance()));
  }

  /**
   * Takes a standby to a point, and pauses it there. At most one of the three may be given; without
   * any, the newest revision of the backup is meant.
   *
   * @param before the kind of incident before whose last occurrence to stop
   */
  public ReplicaState rollForward(
      OptionalLong revision, Optional<Instant> time, Optional<? extends Enum<?>> before)
      throws InterruptedException {
    RollForwardRequest.Builder request = RollForwardRequest.newBuilder();
    revision.ifPresent(request::setRevision);
    time.ifPresent(at -> request.setTimeMillis(at.toEpochMilli()));
    before.ifPresent(incident -> request.setBefore(incident.name()));
    return ReplicaState.of(command(ReplicaAdminGrpc.getRollForwardMethod(), request.build()));
  }

  /**
   * Returns the leased keys whose holder changed after the revision that a promotion would keep.
   * Only a paused standby has any. Empty if it cannot read the later backup within {@code budget}.
   */
  public Optional<HolderChanges> holderChanges(Duration budget) {
    CompareHoldersRequest request =
        CompareHoldersRequest.newBuilder().setBudgetMillis(budget.toMillis()).build();
    return holderChangesOf(
        replica.ask(
            endpoint, ReplicaAdminGrpc.getCompareHoldersMethod(), request, LONGEST_COMMAND));
  }

  private static Optional<HolderChanges> holderChangesOf(ReplicaResponse response) {
    if (!response.hasHolderChanges()) {
      ReplicaState state = ReplicaState.of(response);
      boolean leavesOutRevisions =
          state.paused() || (state.isPromoted() && state.unappliedRevisions() > 0);
      return leavesOutRevisions ? Optional.empty() : Optional.of(HolderChanges.NONE);
    }
    LeaseHolderChanges told = response.getHolderChanges();
    return Optional.of(
        new HolderChanges(
            told.getCount(),
            told.getListedList().stream()
                .map(
                    change ->
                        new HolderChanges.Change(
                            change.getKey(), HolderChanges.Kind.valueOf(change.getKind().name())))
                .toList()));
  }

  /**
   * Makes the replica a store on the same ports, unless its source has a quorum. When this returns,
   * it takes writes.
   *
   * @param bump how many revisions to skip, since clients may have seen some that were lost. With
   *     0, watches and caches continue
   */
  public Promotion promote(QuorumProbe source, long bump) throws InterruptedException {
    // The probe may wait for silent members, so the connection to the replica is made meanwhile.
    CompletableFuture<Optional<ReplicaState>> asked =
        CompletableFuture.supplyAsync(
            this::status, task -> Threads.daemon("replica-status", task).start());
    List<String> answering = source.requireNoQuorum();
    var unused =
        asked.exceptionally(failure -> Optional.empty()).join(); // the command reports a failure
    return promote(bump, false, answering);
  }

  /**
   * Promotes the copy of a cluster that has no members to ask. It still refuses if it has just
   * heard from one.
   */
  public Promotion promoteWithoutProbe(long bump) throws InterruptedException {
    return promote(bump, false, List.of());
  }

  /**
   * Promotes without asking whether the source is gone, and without the rest of the backup if that
   * cannot be read.
   */
  public Promotion forcePromotion(long bump) throws InterruptedException {
    return promote(bump, true, List.of());
  }

  private Promotion promote(long bump, boolean force, List<String> answering)
      throws InterruptedException {
    ReplicaResponse response =
        command(
            ReplicaAdminGrpc.getPromoteMethod(),
            PromoteRequest.newBuilder()
                .setBumpRevisions(bump)
                .setForce(force)
                .setDropLeasedKeys(dropLeasedKeys)
                .build());
    return new Promotion(ReplicaState.of(response), answering, holderChangesOf(response));
  }

  /** Repeats a call that breaks off, as it does when the standby has loaded a new base for it. */
  private <Q extends Message> ReplicaResponse command(
      MethodDescriptor<Q, ReplicaResponse> method, Q request) throws InterruptedException {
    if (status().isEmpty()) {
      throw new LodestoneException(
          endpoint + " is no replica: it is a member of a cluster, or was promoted and restarted",
          "name the address at which the replica serves");
    }
    return Retries.get(
        Retries.<ReplicaResponse>upTo(ATTEMPTS)
            .handle(UnavailableException.class)
            .withBackoff(FIRST_PAUSE, LONGEST_PAUSE),
        () -> accepted(replica.ask(endpoint, method, request, LONGEST_COMMAND)));
  }

  private static ReplicaResponse accepted(ReplicaResponse response) {
    if (response.getRefusal().isEmpty()) {
      return response;
    }
    LodestoneException refusal = new LodestoneException(response.getRefusal(), response.getHint());
    throw response.getForceable() ? refusal.remediedBy(ClientRemedy.FORCE_PROMOTION) : refusal;
  }
}
