package io.lodestone.operator.replica;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.QuorumProbe;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaPromotion;
import io.lodestone.client.ReplicaState;
import io.lodestone.operator.crd.EtcdReplicaSpec;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Brings running copies into the state that their spec asks for: paused, following, at a point, or
 * promoted. Each step can be repeated. Immutable.
 *
 * @param source empty if the cluster has no members any more
 * @param rolledTo the revision that {@code rollForwardTo} has meant when it was first reached
 */
@NullMarked
record ReplicaSteering(
    EtcdReplicaSpec spec, Optional<ClientOptions> source, Optional<Long> rolledTo) {
  /** Returns whether the spec asks for anything. */
  static boolean isAsked(EtcdReplicaSpec spec) {
    return spec.promote().isPresent()
        || spec.standby()
            .filter(one -> one.paused().isPresent() || one.rollForwardTo().isPresent())
            .isPresent();
  }

  /**
   * What the copies are afterwards.
   *
   * @param promoted whether the copy takes writes
   * @param revision the last one that it took from its source, or the one at which all copies are
   *     paused
   */
  record Result(boolean promoted, Optional<Long> revision) {}

  Result applyTo(List<ClientOptions> copies) throws IOException, InterruptedException {
    Result result = new Result(false, rolledTo);
    for (ClientOptions options : copies) {
      try (EtcdConnection copy = EtcdConnection.open(options)) {
        result = applyTo(new ReplicaControl(copy), result.revision());
      }
    }
    return result;
  }

  private Result applyTo(ReplicaControl copy, Optional<Long> revision)
      throws IOException, InterruptedException {
    Optional<ReplicaState> state = copy.status();
    if (state.isEmpty()) { // A promoted copy is a plain store after a restart.
      return new Result(true, Optional.empty());
    }
    ReplicaState now = state.get();
    if (!now.isPromoted() && spec.standby().isPresent()) {
      now = position(copy, now, spec.standby().get(), revision);
    }
    if (!now.isPromoted() && spec.promote().isPresent()) {
      now = promote(copy, spec.promote().get()).state();
    }
    boolean rolled = spec.standby().flatMap(EtcdReplicaSpec.StandbySpec::rollForwardTo).isPresent();
    return new Result(
        now.isPromoted(),
        rolled || now.isPromoted() ? Optional.of(now.promotionRevision()) : Optional.empty());
  }

  private static ReplicaState position(
      ReplicaControl copy,
      ReplicaState now,
      EtcdReplicaSpec.StandbySpec standby,
      Optional<Long> revision)
      throws InterruptedException {
    if (standby.rollForwardTo().isPresent()) {
      if (now.paused() && revision.equals(Optional.of(now.revision()))) {
        return now;
      }
      RecoveryTarget target =
          revision
              .map(RecoveryTarget::of)
              .orElseGet(() -> ReplicaPoints.parse(standby.rollForwardTo().get(), Instant.now()));
      return copy.rollForward(target.revision(), target.time(), target.before());
    }
    if (standby.paused().orElse(now.paused()) == now.paused()) {
      return now;
    }
    return now.paused() ? copy.resume() : copy.pause();
  }

  private ReplicaControl.Promotion promote(ReplicaControl copy, EtcdReplicaSpec.PromoteSpec promote)
      throws IOException, InterruptedException {
    return new ReplicaPromotion(
            copy, source.map(QuorumProbe::new), promote.bumpRevision(), promote.force())
        .run(Consent.NONE)
        .result();
  }
}
