package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.MoreCollectors;
import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.client.EtcdConnection;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.Workload;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves that are taken back after clients have written to the destination. */
@Tag("slow")
@Tag("ci")
final class ReverseReplicationTest {
  /**
   * The lease guard reads all leases in the background: 100 every second, but so many only every 20
   * seconds. Its last round ends just before the fence.
   */
  private static final int LEASES = 2_000;

  private static final String TTL_REQUESTS =
      "grpc_server_started_total{grpc_method=\"LeaseTimeToLive\"";

  @TempDir Path folder;

  private Move move(String from, String to) throws Exception {
    return moveWithoutWayBack(from, to).keepingTheWayBack();
  }

  private Move moveWithoutWayBack(String from, String to) throws Exception {
    return new Move(
        SecuredEtcd.of(EtcdRelease.of(from), folder.resolve("source")).start(),
        EtcdRelease.of(to),
        1,
        folder);
  }

  @ParameterizedTest
  @CsvSource({"3.4,3.5,ALARM", "3.5,3.4,NONE"})
  void theSourceGetsEveryWriteOfTheDestination(String from, String to, FenceKind fence)
      throws Exception {
    try (Move move = move(from, to).fencedBy(fence)) {
      Move.put(move.old, "a", "1");
      try (KeptLease leased = KeptLease.grant(move.source.channel(0), 5)) {
        CompletableFuture<Void> run = move.start(move.migration(true));
        EtcdCluster destination = move.startDestination();
        move.awaitPhase(run, Phase.REVERSE_SYNC);
        try (KeptLease moved = KeptLease.of(destination.channel(0), leased.id());
            KeptLease later = KeptLease.grant(destination.channel(0), 6)) {
          try (Workload workload =
              Workload.startForMigration(31, 20, false, List.of(destination.channel(0)))) {
            await().atMost(Move.TIMEOUT).until(() -> workload.writes() > 300);
          }
          leased.stop(); // its client has moved: only the migration keeps it at the source
          Move.put(move.fresh(), "a", "2");
          move.migration(false).rollback();
          assertThat(move.old.leases()).contains(moved.id(), later.id());
        }
        run.join();
      }
      long last = move.fresh().revision();
      assertThat(Move.get(move.old, "a")).isEqualTo("2");
      assertThat(Move.put(move.old, "a", "3")).isGreaterThan(last);
      assertThat(move.old.alarms()).isEmpty();
      assertThatThrownBy(() -> Move.put(move.fresh(), "a", "4")).isInstanceOf(StoreException.class);
      assertThat(move.report().state().outcome())
          .isEqualTo(Optional.of(MigrationOutcome.ROLLED_BACK));
    }
  }

  @Test
  void writersDoNotWaitForASourceThatFailsAfterTheProof() throws Exception {
    try (Move move = move("3.5", "3.5").tuned(MigrationBuilder::byLog)) {
      move.onPhase(
          phase -> {
            if (phase == Phase.HANDOVER) {
              move.source.member(0).kill();
            }
          });
      CompletableFuture<Void> run = move.start(move.migration(true));
      move.startDestination();
      move.awaitPhase(run, Phase.CUTOVER);
      Move.put(move.fresh(), "a", "while the source is down");
      await("the recording of the destination's writes")
          .atMost(Move.TIMEOUT)
          .untilAsserted(
              () -> assertThat(move.directory.resolve("spool-back")).isNotEmptyDirectory());

      move.source.member(0).start();
      move.awaitPhase(run, Phase.REVERSE_SYNC);
      move.migration(false).rollback();
      run.join();
      assertThat(Move.get(move.old, "a")).isEqualTo("while the source is down");
    }
  }

  @Test
  void writersDoNotWaitForARequestAboutEachLease() throws Exception {
    try (Move move = move("3.5", "3.5")) {
      LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
      for (int i = 0; i < LEASES; i++) {
        move.old.write(LeaseGrpc.getLeaseGrantMethod(), grant);
      }
      Map<Phase, Long> requests = new ConcurrentHashMap<>();
      move.onPhase(phase -> requests.put(phase, requestsForTtls(move.old)));

      CompletableFuture<Void> run = move.start(move.migration(false));
      move.startDestination();
      move.awaitPhase(run, Phase.STEADY);
      // After its base, the stream reads each lease in the background. No writer waits for that.
      AtomicLong seen = new AtomicLong();
      await()
          .during(Duration.ofSeconds(3))
          .atMost(Move.TIMEOUT)
          .until(() -> seen.getAndSet(requestsForTtls(move.old)) == seen.get());
      move.migration(false).requestCutover();
      move.awaitPhase(run, Phase.REVERSE_SYNC);
      move.migration(false).rollback();
      run.join();

      assertThat(requests.get(Phase.CUTOVER) - requests.get(Phase.FENCE)).isLessThan(LEASES / 2);
      assertThat(move.old.leases()).hasSize(LEASES);
    }
  }

  private static long requestsForTtls(EtcdConnection cluster) {
    try {
      return cluster
          .metrics()
          .page(cluster.endpoints().get(0), "/metrics")
          .lines()
          .filter(line -> line.startsWith(TTL_REQUESTS))
          .map(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
          .collect(MoreCollectors.onlyElement());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aRollbackThatWasBrokenOffGoesOnInTheNextRun() throws Exception {
    try (Move move = move("3.5", "3.5")) {
      Move.put(move.old, "a", "1");
      Migration first = move.migration(true);
      CompletableFuture<Void> run = move.start(first);
      move.startDestination();
      move.awaitPhase(run, Phase.REVERSE_SYNC);
      first.stop();
      assertThat(Move.failure(run)).isInstanceOf(StoppedException.class);
      Move.put(move.fresh(), "a", "2");
      Move.put(move.fresh(), "a", "3");
      // What a rollback leaves that is killed after its first revision.
      new AlarmFence(move.fresh()).raise();
      new AlarmFence(move.old).lower();
      Move.put(move.old, "a", "2");

      CompletableFuture<Void> next = move.start(move.migration(false));
      await().atMost(Move.TIMEOUT).until(() -> move.report().lastFailure().isEmpty());
      move.migration(false).rollback();
      next.join();

      assertThat(Move.get(move.old, "a")).isEqualTo("3");
      assertThat(move.old.revision()).isEqualTo(move.fresh().revision());
      move.assertSourceTakesWrites();
    }
  }

  @Test
  void aForeignWriteOnTheSourceClosesTheWayBackAndTheDestinationStaysOpen() throws Exception {
    try (Move move = move("3.5", "3.5")) {
      Move.put(move.old, "a", "1");
      CompletableFuture<Void> run = move.start(move.migration(true));
      move.startDestination();
      move.awaitPhase(run, Phase.REVERSE_SYNC);
      new AlarmFence(move.old).lower();
      Move.put(move.old, "stray", "write");
      Move.put(move.fresh(), "a", "2");
      assertThatThrownBy(() -> move.migration(false).rollback())
          .hasMessageContaining("another client wrote")
          .hasMessageContaining(": 1 write up to revision ")
          .hasMessageEndingWith(", to stray");
      assertThat(run).isNotDone();
      Move.put(move.fresh(), "a", "3");
      assertThatThrownBy(() -> Move.put(move.old, "a", "4")).isInstanceOf(StoreException.class);
      await()
          .untilAsserted(
              () ->
                  assertThat(
                          new MigrationDirectory(move.directory)
                              .activity()
                              .orElseThrow()
                              .warnings())
                      .contains(
                          "an exact rollback is impossible: the source has changed since the cutover"));
      move.migration(false).finish();
      run.join();
    }
  }

  /** Of each side's changes none is lost without a word. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSourceThatCannotRepeatTheDestinationIsMergedWithIt(boolean wayBackKept) throws Exception {
    try (Move move = wayBackKept ? move("3.5", "3.5") : moveWithoutWayBack("3.5", "3.5")) {
      for (String key : List.of("a", "gone", "both", "theirs")) {
        Move.put(move.old, key, "1");
      }
      CompletableFuture<Void> run = move.start(move.migration(true));
      EtcdCluster destination = move.startDestination();
      if (wayBackKept) {
        move.awaitPhase(run, Phase.REVERSE_SYNC);
      } else {
        run.join();
      }
      new AlarmFence(move.old).lower();
      Move.put(move.old, "stray", "write");
      Move.put(move.old, "theirs", "2 at the source");
      Move.put(move.old, "both", "2 at the source");
      new AlarmFence(move.old).raise();
      String lease = destination.etcdctl("lease", "grant", "600").split(" ", 3)[1];
      destination.etcdctl("put", "a", "2", "--lease", lease);
      destination.etcdctl("put", "both", "2 at the destination");
      destination.etcdctl("del", "gone");
      for (int i = 0; i < 50; i++) {
        Move.put(move.fresh(), "new", "" + i);
      }
      long seen = move.fresh().revision();

      if (!wayBackKept) {
        assertThatThrownBy(() -> move.migration(false).rollback())
            .hasMessageContaining("53 writes up to revision " + seen + ", to a, both, gone, new");
      }
      MergeReport merged = move.migration(false).rollbackMerging().orElseThrow();
      run.join();

      assertThat(merged.kept()).extracting(ByteString::toStringUtf8).contains("stray", "theirs");
      assertThat(merged.overwritten()).extracting(ByteString::toStringUtf8).contains("both");
      assertThat(merged.overwrittenFile()).content().contains("\"key\":\"Ym90aA==\"");
      assertThat(Move.get(move.old, "a")).isEqualTo("2");
      assertThat(Move.get(move.old, "both")).isEqualTo("2 at the destination");
      assertThat(Move.get(move.old, "theirs")).isEqualTo("2 at the source");
      assertThat(Move.get(move.old, "stray")).isEqualTo("write");
      assertThat(Move.get(move.old, "new")).isEqualTo("49");
      assertThat(move.source.etcdctl("get", "gone")).isEmpty();
      assertThat(move.source.etcdctl("lease", "timetolive", lease, "--keys")).contains("[a]");
      assertThat(Move.put(move.old, "a", "3")).isGreaterThan(seen);
      assertThatThrownBy(() -> Move.put(move.fresh(), "a", "4")).isInstanceOf(StoreException.class);
      assertThat(move.report().state().outcome())
          .isEqualTo(Optional.of(MigrationOutcome.ROLLED_BACK));
    }
  }

  @Test
  void aSourceThatIsFullStopsTheRollbackAndIsNamed() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    EtcdCluster.Plan small =
        SecuredEtcd.of(release, folder.resolve("source")).flags("--quota-backend-bytes=1000000");
    try (Move move = new Move(small.start(), release, 1, folder).keepingTheWayBack()) {
      CompletableFuture<Void> run = move.start(move.migration(true));
      move.startDestination();
      move.awaitPhase(run, Phase.REVERSE_SYNC);
      String large = "x".repeat(1 << 20);
      Move.put(move.fresh(), "a", large);

      assertThatThrownBy(() -> move.migration(false).rollback())
          .hasMessageContaining("the source's quota is reached")
          .isInstanceOfSatisfying(
              LodestoneException.class,
              e -> assertThat(e.hint()).contains("--quota-backend-bytes"));

      move.source.close();
      try (EtcdCluster larger = small.flags("--quota-backend-bytes=100000000").start()) {
        larger.etcdctl("alarm", "disarm");
        Move.awaitAnswer(move.old);
        move.migration(false).rollback();
        run.join();
        assertThat(Move.get(move.old, "a")).isEqualTo(large);
      }
    }
  }

  @Test
  void aWayBackThatIsNotNeededIsGivenUp() throws Exception {
    try (Move move = move("3.5", "3.5")) {
      Move.put(move.old, "a", "1");
      CompletableFuture<Void> run = move.start(move.migration(false));
      move.startDestination();
      move.awaitPhase(run, Phase.STEADY);
      move.migration(false).cutOver();
      assertThat(run).isNotDone();
      Move.put(move.fresh(), "a", "2");
      MigrationDirectory directory = new MigrationDirectory(move.directory);
      await()
          .atMost(Move.TIMEOUT)
          .until(() -> directory.status().orElseThrow().destinationRevision() == 3);
      assertThat(directory.status().orElseThrow().lagRevisions()).isEqualTo(1);
      move.migration(false).finish();
      run.join();
      assertThatThrownBy(() -> Move.put(move.old, "a", "4")).isInstanceOf(StoreException.class);
      assertThat(move.report().state().outcome()).isEqualTo(Optional.of(MigrationOutcome.DONE));
      assertThatThrownBy(() -> move.migration(false).finish())
          .hasMessageContaining("no process is recording writes for a rollback");
    }
  }
}
