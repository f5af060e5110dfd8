package io.lodestone.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.replicapb.PauseRequest;
import io.lodestone.api.replicapb.PromoteRequest;
import io.lodestone.api.replicapb.ReplicaAdminGrpc;
import io.lodestone.api.replicapb.ReplicaResponse;
import io.lodestone.api.replicapb.ReplicaStatusRequest;
import io.lodestone.api.replicapb.ResumeRequest;
import io.lodestone.api.replicapb.RollForwardRequest;
import io.lodestone.concurrent.Backoff;
import io.lodestone.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

  /**
   * The result of a promotion.
   *
   * @param answering the members of the source that still respond without a quorum
   */
  public record Promotion(ReplicaState state, List<String> answering) {}

  /** Talks to the first endpoint of {@code replica}, which the caller closes. */
  public ReplicaControl(EtcdConnection replica) {
    this.replica = replica;
    this.endpoint = replica.endpoints().get(0);
  }

  /** Returns the state; empty if the server is no replica, or one of an older release. */
  public Optional<ReplicaState> status() {
    try {
      return Optional.of(
          ReplicaState.of(
              replica.ask(
                  endpoint,
                  ReplicaAdminGrpc.getStatusMethod(),
                  ReplicaStatusRequest.getDefaultInstance())));
    } catch (LodestoneException e) {
      if (CallFailures.isUnimplemented(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Keeps a standby at its present revision, also after a restart. */
  public ReplicaState pause() throws InterruptedException {
    return command(ReplicaAdminGrpc.getPauseMethod(), PauseRequest.getDefaultInstance());
  }

  /** Lets a paused standby follow again, with its delay. */
  public ReplicaState resume() throws InterruptedException {
    return command(ReplicaAdminGrpc.getResumeMethod(), ResumeRequest.getDefaultInstance());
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
    return command(ReplicaAdminGrpc.getRollForwardMethod(), request.build());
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
    return new Promotion(promote(bump, false), answering);
  }

  /**
   * Promotes the copy of a cluster that has no members to ask. It still refuses if it has just
   * heard from one.
   */
  public Promotion promoteWithoutProbe(long bump) throws InterruptedException {
    return new Promotion(promote(bump, false), List.of());
  }

  /**
   * Promotes without asking whether the source is gone, and without the rest of the backup if that
   * cannot be read.
   */
  public Promotion forcePromotion(long bump) throws InterruptedException {
    return new Promotion(promote(bump, true), List.of());
  }

  private ReplicaState promote(long bump, boolean force) throws InterruptedException {
    return command(
        ReplicaAdminGrpc.getPromoteMethod(),
        PromoteRequest.newBuilder().setBumpRevisions(bump).setForce(force).build());
  }

  /** Repeats a call that breaks off, as it does when the standby has loaded a new base for it. */
  private <Q extends Message> ReplicaState command(
      MethodDescriptor<Q, ReplicaResponse> method, Q request) throws InterruptedException {
    if (status().isEmpty()) {
      throw new LodestoneException(
          endpoint + " is no replica: it is a member of a cluster, or was promoted and restarted",
          "name the address at which the replica serves");
    }
    Backoff backoff = Backoff.doubling(FIRST_PAUSE, LONGEST_PAUSE);
    for (int attempt = 1; ; attempt++) {
      try {
        return stateOf(replica.ask(endpoint, method, request, LONGEST_COMMAND));
      } catch (UnavailableException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(backoff.next().toMillis());
      }
    }
  }

  private static ReplicaState stateOf(ReplicaResponse response) {
    if (response.getRefusal().isEmpty()) {
      return ReplicaState.of(response);
    }
    LodestoneException refusal = new LodestoneException(response.getRefusal(), response.getHint());
    throw response.getForceable() ? refusal.remediedBy(ClientRemedy.FORCE_PROMOTION) : refusal;
  }
}
