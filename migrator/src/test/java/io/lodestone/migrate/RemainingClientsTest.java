package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.journal.Journal;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.SecuredEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that stay on the side that was left, and leases that run out behind a fence. */
@Tag("slow")
final class RemainingClientsTest {
  private static final int TTL = 4;
  @TempDir Path folder;

  private Move move(int members) throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    return new Move(
        SecuredEtcd.of(release, folder.resolve("source")).members(members).start(),
        release,
        1,
        folder);
  }

  private static KeptLease lock(EtcdCluster cluster) throws Exception {
    KeptLease lease = KeptLease.grant(cluster.channel(0), TTL);
    cluster.etcdctl("put", "lock", "held", "--lease=" + lease.id());
    return lease;
  }

  private static KeptLease lock(EtcdConnection cluster, String key) {
    KeptLease lease = KeptLease.grant(channel(cluster), TTL);
    cluster.write(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setLease(lease.id().value())
            .build());
    return lease;
  }

  private static Channel channel(EtcdConnection cluster) {
    return cluster.channel(cluster.endpoints().get(0));
  }

  private static CompletableFuture<Void> cutOver(Move move, Migration migration, Phase awaited)
      throws Exception {
    CompletableFuture<Void> run = move.start(migration);
    move.startDestination();
    move.awaitPhase(run, awaited);
    return run;
  }

  private static void assertLockStays(EtcdConnection cluster, KeptLease holder) {
    await()
        .during(Duration.ofSeconds(2 * TTL + 1))
        .atMost(Duration.ofSeconds(4 * TTL))
        .untilAsserted(
            () -> assertThat(new LeaseCalls(cluster).describe(holder.id()).getKeysCount()).isOne());
  }

  @Test
  @Tag("ci")
  void keepsLockOfClientAtSourceUntilSourceIsRetired() throws Exception {
    try (Move move = move(1);
        KeptLease holder = lock(move.source)) {
      AtomicBoolean effective = new AtomicBoolean();
      move.tuned(
          builder ->
              builder.retirement(
                  () -> {
                    if (effective.get()) {
                      move.source.member(0).kill();
                    }
                  }));
      CompletableFuture<Void> run = cutOver(move, move.migration(true), Phase.AWAIT_CLIENTS);

      assertLockStays(move.fresh(), holder);
      assertThatThrownBy(() -> move.migration(false).finish())
          .hasMessage("clients still renew 1 lease at the source (lock)");
      assertThatThrownBy(() -> move.migration(false).forceFinish())
          .hasMessageContaining("was to be retired, but");
      effective.set(true);
      move.migration(false).forceFinish();

      run.join();
      assertThat(move.report().sourceRetired()).isTrue();
      assertThat(move.fresh().leases()).contains(holder.id());
      await().until(() -> move.fresh().leases().isEmpty());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTH", "HOOK"})
  void keepsLocksOnBothSidesBehindFence(FenceKind fence) throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    EtcdCluster source = SecuredEtcd.of(release, folder.resolve("source")).start();
    try (Move move = new Move(source, release, 1, folder)) {
      move.keepingTheWayBack().fencedBy(fence);
      if (fence == FenceKind.HOOK) {
        move.with(
            new MigrationOptions.Hooks(
                Optional.empty(),
                Optional.empty(),
                Optional.of("true"),
                Optional.of("true"),
                Optional.empty(),
                Optional.empty()));
      }
      try (KeptLease stays = lock(move.old, "stays");
          KeptLease before = lock(move.old, "moves")) {
        CompletableFuture<Void> run = cutOver(move, move.migration(true), Phase.REVERSE_SYNC);
        try (KeptLease moved = KeptLease.of(channel(move.fresh()), before.id())) {
          before.stop();
          assertLockStays(move.fresh(), stays);
          move.migration(false).rollback();
          assertLockStays(move.old, moved);
          move.migration(false).forceFinish();
        }
        run.join();
      }
    }
  }

  @Test
  void keepsLockWhileSourceCannotBeReached() throws Exception {
    try (Move move = move(1).linked().fencedBy(FenceKind.NONE);
        KeptLease holder = lock(move.source)) {
      CompletableFuture<Void> run = cutOver(move, move.migration(true), Phase.AWAIT_CLIENTS);
      move.linksToSource().forEach(FlakyTcpProxy::silence);

      assertLockStays(move.fresh(), holder);

      assertThat(run).isNotDone();
      move.migration(false).forceFinish();
      run.join();
    }
  }

  @Test
  void keepsLockOfClientAtDestinationAfterRollbackAndRestart() throws Exception {
    try (Move move = move(1).keepingTheWayBack()) {
      Migration first = move.migration(true);
      CompletableFuture<Void> run = cutOver(move, first, Phase.REVERSE_SYNC);
      try (KeptLease holder = lock(move.destination())) {
        move.migration(false).rollback();
        assertLockStays(move.old, holder);
        first.stop();
        assertThat(Move.failure(run)).isInstanceOf(StoppedException.class);
        assertThat(new MigrationDirectory(move.directory).warnings())
            .singleElement()
            .asString()
            .contains("no process protects");
        run = move.start(move.migration(false));
        assertLockStays(move.old, holder);
      }
      run.join();
    }
  }

  /** An election revives the lease. A single member has none, so it needs a merge. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void restoresLeaseThatRanOutWhileNoProcessRan(int members) throws Exception {
    try (Move move = move(members).keepingTheWayBack();
        KeptLease before = lock(move.source)) {
      Migration first = move.migration(true);
      CompletableFuture<Void> run = cutOver(move, first, Phase.REVERSE_SYNC);
      try (KeptLease moved = KeptLease.of(move.destination().channel(0), before.id())) {
        before.stop();
        first.stop();
        assertThat(Move.failure(run)).isInstanceOf(StoppedException.class);
        Move.put(move.fresh(), "a", "1");
        await().until(() -> new LeaseCalls(move.old).describe(moved.id()).getTTL() < 0);
        run = move.start(move.migration(false));
        move.awaitPhase(run, Phase.REVERSE_SYNC);
        if (members == 1) {
          await()
              .untilAsserted(
                  () ->
                      assertThat(new MigrationDirectory(move.directory).warnings())
                          .anyMatch(warning -> warning.contains("run out")));
          assertThatThrownBy(() -> move.migration(false).rollback())
              .hasMessageContaining("run out");
        }

        assertThat(move.migration(false).rollbackMerging().isPresent()).isEqualTo(members == 1);

        assertLockStays(move.old, moved);
        move.migration(false).forceFinish();
      }
      run.join();
    }
  }

  @Test
  void reopensDestinationAfterInterruptedRollback() throws Exception {
    try (Move move = move(1).keepingTheWayBack()) {
      Migration first = move.migration(true);
      CompletableFuture<Void> run = cutOver(move, first, Phase.REVERSE_SYNC);
      first.stop();
      assertThat(Move.failure(run)).isInstanceOf(StoppedException.class);
      Move.put(move.fresh(), "a", "1");
      Move.put(move.fresh(), "a", "2");
      // The state after a kill in the middle of the replay.
      MigrationDirectory directory = new MigrationDirectory(move.directory);
      try (MigrationDirectory.Lock lock = directory.lock();
          Journal journal = lock.journal()) {
        journal.record(JournalEntry.Event.FENCING_DESTINATION, Map.of());
      }
      new AlarmFence(move.fresh()).raise();
      new AlarmFence(move.old).lower();
      Move.put(move.old, "a", "1");
      assertThat(directory.warnings()).singleElement().asString().contains("did not finish");

      run = move.start(move.migration(false));

      await().atMost(Move.TIMEOUT).until(() -> move.fresh().alarms().isEmpty());
      assertThat(move.old.alarms()).hasSize(1);
      long last = Move.put(move.fresh(), "a", "3");
      move.migration(false).rollback();
      run.join();
      assertThat(Move.get(move.old, "a")).isEqualTo("3");
      assertThat(move.old.revision()).isEqualTo(last);
    }
  }

  @Test
  void endsLeaseThatRunsOutDuringRollback() throws Exception {

    try (Move move = move(1).keepingTheWayBack()) {
      CompletableFuture<Void> run = cutOver(move, move.migration(true), Phase.REVERSE_SYNC);
      LeaseId lease;
      try (KeptLease holder = lock(move.destination())) {
        lease = holder.id();
        new AlarmFence(move.fresh()).raise();
      }
      await().until(() -> new LeaseCalls(move.fresh()).describe(lease).getTTL() < 0);

      move.migration(false).rollback();

      assertThat(move.old.leases()).isEmpty();
      assertThat(move.old.revision()).isEqualTo(move.fresh().revision() + 1);
      assertThat(move.report().rollbackReplayMillis()).isPresent();
      run.join();
    }
  }

  @Test
  void attachesKeyToLeaseGrantedJustBeforeLateSeed() throws Exception {
    try (Move move =
        move(1).seededLate().tuned(builder -> builder.pollInterval(Duration.ofMinutes(1)))) {
      move.onPhase(
          phase -> {
            if (phase == Phase.FENCE) {
              move.old.write(
                  LeaseGrpc.getLeaseGrantMethod(),
                  LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
              move.old.write(
                  KVGrpc.getPutMethod(),
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("lock"))
                      .setLease(7)
                      .build());
            }
          });

      cutOver(move, move.migration(true), Phase.DONE).join();

      assertThat(new LeaseCalls(move.fresh()).describe(new LeaseId(7)).getKeysCount()).isOne();
    }
  }

  @Test
  void warnsWhenDestinationChangesItsUsers() throws Exception {
    try (Move move = move(1).keepingTheWayBack()) {
      CompletableFuture<Void> run = cutOver(move, move.migration(true), Phase.REVERSE_SYNC);
      MigrationDirectory directory = new MigrationDirectory(move.directory);
      await().until(() -> directory.activity().flatMap(MigrationActivity::rollback).isPresent());

      move.destination().etcdctl("role", "add", "late");

      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () ->
                  assertThat(directory.warnings())
                      .anyMatch(warning -> warning.contains("changed its users")));
      assertThatThrownBy(() -> move.migration(false).rollback())
          .hasMessageContaining("changed its users")
          .hasMessageContaining("late");
      move.migration(false).finish();
      run.join();
    }
  }
}
