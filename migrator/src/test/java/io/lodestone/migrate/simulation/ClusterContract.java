package io.lodestone.migrate.simulation;

import static io.lodestone.migrate.cluster.LeaseTtl.HOLD_SECONDS;
import static io.lodestone.migrate.simulation.StoredKey.NO_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.client.UnavailableException;
import io.lodestone.migrate.cluster.Cluster;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.LeaseTtl;
import io.lodestone.migrate.simulation.SimulatedEtcd.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * What lease protection, cutover and rollback rely on, as cases that the model and stock etcd both
 * pass. Each case gets a new cluster. They are values, so that slow ones can run side by side.
 */
abstract class ClusterContract {
  private static final Settings PLAIN = new Settings(1, false, false, true);
  private static final Settings THREE = new Settings(3, false, false, true);
  private static final Settings CHECKPOINTING = new Settings(3, true, false, true);
  private static final Settings PERSISTING = new Settings(1, true, true, true);
  private static final LeaseId SHORT = new LeaseId(1);
  private static final LeaseId LONG = new LeaseId(2);
  private static final LeaseId OTHER = new LeaseId(3);
  private static final LeaseId ABSENT = new LeaseId(4);
  private static final long SHORT_TTL = 3;
  private static final long LONG_TTL = 120;

  interface Steps {
    void run(ContractSubject etcd) throws IOException, InterruptedException;
  }

  record Case(String name, Settings settings, Steps steps) {}

  static List<Case> cases() {
    return casesWith(new Case("restart forgets hold", PLAIN, ClusterContract::restartForgetsHold));
  }

  /** The cases for a release of etcd. From 3.6, it persists checkpoints without any flag. */
  static List<Case> cases(String minor) {
    return minor.compareTo("3.6") < 0
        ? cases()
        : casesWith(
            new Case(
                "restart keeps hold without flags",
                PLAIN,
                ClusterContract::holdOutlastsRenewalAndRestart));
  }

  private static List<Case> casesWith(Case restartWithoutFlags) {
    return List.of(
        new Case("fence refuses changes", PLAIN, ClusterContract::fenceRefusesChanges),
        new Case("fence keeps expired lease", PLAIN, ClusterContract::fenceKeepsExpiredLease),
        new Case("election revives lease", THREE, ClusterContract::electionRevivesLease),
        new Case("lock ends with lease", PLAIN, ClusterContract::lockEndsWithLease),
        new Case("replay gives equal keys", PLAIN, ClusterContract::replayGivesEqualKeys),
        new Case("renewal applies hold", PLAIN, ClusterContract::renewalAppliesHold),
        new Case("hold works behind fence", THREE, ClusterContract::holdWorksBehindFence),
        new Case("renewal ends hold", CHECKPOINTING, ClusterContract::renewalEndsHold),
        restartWithoutFlags,
        new Case("restart keeps hold", PERSISTING, ClusterContract::restartKeepsHold),
        new Case("stop refuses requests", PLAIN, ClusterContract::stopRefusesRequests),
        new Case("stall is no stop", PLAIN, ClusterContract::stallIsNoStop));
  }

  private static void fenceRefusesChanges(ContractSubject etcd)
      throws IOException, InterruptedException {
    Cluster cluster = etcd.cluster();
    cluster.unfence();
    lock(etcd, "lock", LONG, LONG_TTL);

    assertThat(cluster.fence()).isEqualTo(2);

    assertThat(cluster.fence()).isEqualTo(2);
    assertThat(etcd.put("a", "1", NO_LEASE)).isEqualTo(Outcome.FENCED);
    assertThat(etcd.delete("lock")).isEqualTo(Outcome.FENCED);
    assertThat(etcd.compact(2)).isEqualTo(Outcome.FENCED);
    assertRefused(ErrorCode.CORRUPT, () -> cluster.grant(Map.of(OTHER, LONG_TTL)));
    assertRefused(ErrorCode.CORRUPT, () -> cluster.revoke(Set.of(LONG)));
    assertThat(etcd.renew(ABSENT, LONG)).containsExactly(LONG);
    assertThat(etcd.range("")).hasSize(1);
    restart(etcd);
    assertThat(cluster.alarms()).containsExactly(AlarmType.CORRUPT);
    assertThat(etcd.put("a", "1", NO_LEASE)).isEqualTo(Outcome.FENCED);
    cluster.unfence();
    assertThat(cluster.alarms()).isEmpty();
    assertThat(etcd.put("a", "1", NO_LEASE)).isEqualTo(Outcome.OK);
    assertThat(cluster.revision()).isEqualTo(3);
  }

  private static void fenceKeepsExpiredLease(ContractSubject etcd) throws InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL, OTHER, LONG_TTL));
    expireBehindFence(etcd);

    assertThat(etcd.poll(SHORT).keys()).containsExactly("lock");
    assertThat(etcd.renew(LONG, SHORT, OTHER)).containsExactly(LONG);
    assertThat(etcd.poll(OTHER).remainingSeconds()).isLessThan(etcd.poll(LONG).remainingSeconds());
    assertThat(etcd.survey().leases()).contains(Set.of(SHORT, LONG, OTHER));
    assertThat(etcd.range("lock")).hasSize(1);
    etcd.cluster().unfence();
    etcd.await(() -> etcd.range("lock").isEmpty());
  }

  private static void electionRevivesLease(ContractSubject etcd) throws InterruptedException {
    expireBehindFence(etcd);
    long term = etcd.survey().term();
    assertThat(etcd.poll(SHORT).term()).isEqualTo(term);

    elect(etcd);

    LeaseTtl revived = etcd.poll(SHORT);
    assertThat(revived.remainingSeconds()).isBetween(0L, SHORT_TTL + 1);
    assertThat(revived.term()).isGreaterThan(term).isEqualTo(etcd.survey().term());
  }

  private static void lockEndsWithLease(ContractSubject etcd) throws InterruptedException {
    Cluster cluster = etcd.cluster();
    cluster.grant(Map.of(LONG, LONG_TTL));
    lock(etcd, "lock", SHORT, SHORT_TTL);
    assertThat(etcd.put("second", "", SHORT)).isEqualTo(Outcome.OK);
    assertThat(etcd.createIfAbsent("lock", "", LONG)).isEqualTo(Outcome.KEY_EXISTS);
    assertThat(etcd.createIfAbsent("free", "", ABSENT)).isEqualTo(Outcome.LEASE_NOT_FOUND);

    etcd.await(() -> etcd.range("").isEmpty());

    assertThat(cluster.revision()).isEqualTo(4);
    assertThat(etcd.poll(SHORT).exists()).isFalse();
    assertThat(cluster.renew(Set.of(SHORT, LONG))).isFalse();
    assertThat(cluster.renew(Set.of(LONG))).isTrue();
    assertThat(etcd.createIfAbsent("lock", "", LONG)).isEqualTo(Outcome.OK);
    cluster.grant(Map.of(LONG, SHORT_TTL));
    assertThat(cluster.describe(Set.of(LONG)).get(LONG).grantedSeconds()).isEqualTo(LONG_TTL);
    cluster.revoke(Set.of(LONG, ABSENT));
    assertThat(cluster.leases()).isEmpty();
    assertThat(cluster.tryMoveLeader()).isFalse();
    assertThat(cluster.hasPlaceholders()).isFalse();
  }

  private static void replayGivesEqualKeys(ContractSubject etcd)
      throws IOException, InterruptedException {
    lock(etcd, "lock", LONG, LONG_TTL);
    etcd.put("second", "", LONG);
    etcd.put("a", "1", NO_LEASE);
    etcd.put("a", "2", NO_LEASE);
    etcd.delete("absent");
    etcd.cluster().revoke(Set.of(LONG));
    List<Change> changes = etcd.changesAfter(1);
    ContractSubject copy = etcd.another();
    assertThat(copy.apply(changes.get(0))).isEqualTo(Outcome.LEASE_NOT_FOUND);
    copy.cluster().grant(Map.of(LONG, LONG_TTL));

    changes.forEach(change -> assertThat(copy.apply(change)).isEqualTo(Outcome.OK));

    assertThat(copy.cluster().revision()).isEqualTo(6);
    assertThat(copy.changesAfter(1)).isEqualTo(changes);
    assertThat(copy.range("")).containsExactly(new StoredKey("a", "2", NO_LEASE, 4, 5));
    assertThat(etcd.compact(4)).isEqualTo(Outcome.OK);
    assertThat(etcd.changesAfter(3)).hasSize(3);
    assertRefused(ErrorCode.COMPACTED, () -> etcd.changesAfter(2));
  }

  private static void renewalAppliesHold(ContractSubject etcd) throws InterruptedException {
    assertThat(etcd.checkpoint(ABSENT, HOLD_SECONDS)).isEmpty();
    lock(etcd, "lock", SHORT, SHORT_TTL);
    assertThat(etcd.checkpoint(SHORT, HOLD_SECONDS)).isEmpty();
    assertThat(etcd.poll(SHORT).isHeld()).isFalse();

    assertThat(etcd.renew(SHORT)).containsExactly(SHORT);

    etcd.assertLasts(Duration.ofSeconds(SHORT_TTL + 1), () -> etcd.poll(SHORT).isHeld());
    etcd.renew(SHORT);
    assertThat(etcd.checkpoint(SHORT, 0)).isEmpty();
    assertThat(etcd.poll(SHORT).isHeld()).isTrue();
    assertThat(etcd.cluster().revision()).isEqualTo(2);
    etcd.renew(SHORT);
    etcd.await(() -> etcd.range("lock").isEmpty());
  }

  private static void holdWorksBehindFence(ContractSubject etcd) throws InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL, OTHER, LONG_TTL));
    etcd.cluster().fence();

    assertThat(etcd.checkpoint(LONG, HOLD_SECONDS)).isEmpty();
    assertThat(etcd.checkpoint(OTHER, HOLD_SECONDS)).isEmpty();
    etcd.renew(LONG);

    assertThat(etcd.poll(LONG).isHeld()).isTrue();
    elect(etcd);
    assertThat(etcd.poll(LONG).isHeld()).isTrue();
    assertThat(etcd.poll(OTHER).isHeld()).isTrue();
    assertThat(etcd.checkpoint(LONG, 0)).isEmpty();
    etcd.renew(LONG);
    assertThat(etcd.poll(LONG).isHeld()).isFalse();
  }

  private static void renewalEndsHold(ContractSubject etcd) throws InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL, OTHER, LONG_TTL));
    assertThat(etcd.checkpoint(LONG, HOLD_SECONDS)).isEmpty();
    assertThat(etcd.checkpoint(OTHER, HOLD_SECONDS)).isEmpty();

    assertThat(etcd.renew(OTHER)).containsExactly(OTHER);
    assertThat(etcd.poll(OTHER).isHeld()).isFalse();
    elect(etcd);

    assertThat(etcd.poll(OTHER).isHeld()).isFalse();
    assertThat(etcd.poll(LONG).isHeld()).isTrue();
    etcd.renew(LONG);
    assertThat(etcd.poll(LONG).remainingSeconds()).isBetween(1L, LONG_TTL);
  }

  private static void restartForgetsHold(ContractSubject etcd)
      throws IOException, InterruptedException {
    checkpointAndRestart(etcd);

    assertThat(etcd.poll(LONG).remainingSeconds()).isBetween(1L, LONG_TTL + 1);
  }

  private static void restartKeepsHold(ContractSubject etcd)
      throws IOException, InterruptedException {
    checkpointAndRestart(etcd);

    assertThat(etcd.poll(LONG).isHeld()).isTrue();
    etcd.renew(LONG);
    restart(etcd);
    assertThat(etcd.poll(LONG).isHeld()).isFalse();
  }

  private static void holdOutlastsRenewalAndRestart(ContractSubject etcd)
      throws IOException, InterruptedException {
    checkpointAndRestart(etcd);
    etcd.renew(LONG);
    restart(etcd);

    assertThat(etcd.poll(LONG).isHeld()).isTrue();
  }

  private static void stopRefusesRequests(ContractSubject etcd)
      throws IOException, InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL));
    long term = etcd.survey().term();

    etcd.stop();

    etcd.await(() -> etcd.survey().stopped());
    assertThat(etcd.survey().term()).isZero();
    assertThat(etcd.survey().error()).isPresent();
    assertThat(etcd.renew(LONG)).isEmpty();
    assertThat(etcd.checkpoint(LONG, 0)).isPresent();
    assertThatExceptionOfType(UnavailableException.class)
        .isThrownBy(() -> etcd.cluster().revision())
        .matches(UnavailableException::neverSent);
    etcd.start();
    etcd.await(() -> etcd.survey().term() > term);
  }

  private static void stallIsNoStop(ContractSubject etcd) throws IOException, InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL));
    assertThat(etcd.checkpoint(LONG, 0)).isEmpty();
    lock(etcd, "lock", SHORT, SHORT_TTL);
    long term = etcd.survey().term();

    etcd.stall(Duration.ofSeconds(7));

    LeaseChannel.Survey survey = etcd.survey();
    assertThat(survey.stopped()).isFalse();
    assertThat(survey.term()).isZero();
    assertThat(survey.error()).isPresent();
    assertThat(etcd.checkpoint(LONG, HOLD_SECONDS)).isPresent();
    etcd.await(() -> etcd.survey().term() == term);
    etcd.await(() -> etcd.range("lock").isEmpty());
    // Stock etcd may or may not have applied the checkpoint that has timed out.
    assertThat(etcd.checkpoint(LONG, HOLD_SECONDS)).isEmpty();
    etcd.renew(LONG);
    assertThat(etcd.poll(LONG).isHeld()).isTrue();
  }

  private static void lock(ContractSubject etcd, String key, LeaseId lease, long ttlSeconds) {
    etcd.cluster().grant(Map.of(lease, ttlSeconds));
    assertThat(etcd.createIfAbsent(key, "", lease)).isEqualTo(Outcome.OK);
  }

  private static void expireBehindFence(ContractSubject etcd) throws InterruptedException {
    etcd.cluster().prepareFence();
    lock(etcd, "lock", SHORT, SHORT_TTL);
    etcd.cluster().fence();
    etcd.await(() -> etcd.poll(SHORT).isExpired());
  }

  private static void checkpointAndRestart(ContractSubject etcd)
      throws IOException, InterruptedException {
    etcd.cluster().grant(Map.of(LONG, LONG_TTL));
    assertThat(etcd.checkpoint(LONG, HOLD_SECONDS)).isEmpty();
    // Without a later write, a restarted member may replay the checkpoint from its log.
    etcd.put("a", "1", NO_LEASE);
    restart(etcd);
  }

  private static void restart(ContractSubject etcd) throws IOException, InterruptedException {
    long term = etcd.survey().term();
    etcd.stop();
    etcd.start();
    etcd.await(() -> etcd.survey().term() > term);
  }

  private static void elect(ContractSubject etcd) throws InterruptedException {
    long term = etcd.survey().term();
    assertThat(etcd.cluster().tryMoveLeader()).isTrue();
    etcd.await(() -> etcd.survey().term() > term);
  }

  private static void assertRefused(ErrorCode code, ThrowingCallable request) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(request)
        .extracting(StoreException::code)
        .isEqualTo(code);
  }
}
