package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthRoleAddRequest;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.client.CompactionProbe;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.fence.AlarmFence;
import io.lodestone.migrate.journal.JournalEntry;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.proof.RunningProof;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The proof outside of the fence, with one value changed on either side. */
@Tag("slow")
final class RunningProofTest {
  private static final String VALUE = "the value that was acknowledged";

  @TempDir Path folder;

  private Move move;
  private Acknowledged writer;
  private CompletableFuture<Void> run;

  @BeforeEach
  void follow() throws Exception {
    EtcdCluster source = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    move =
        new Move(source, EtcdRelease.of("3.5"), 2, folder)
            .tuned(builder -> builder.byLog().hashTiming(HashTiming.AFTER_CUTOVER));
    Move.put(move.old, "victim", VALUE);
    writer = Acknowledged.start(move.old);
    run = move.start(move.migration(false));
    move.startDestination();
    move.awaitPhase(run, Phase.STEADY);
  }

  @AfterEach
  void stop() throws IOException {
    writer.close();
    move.close();
  }

  private void askForCutover() throws IOException {
    new MigrationDirectory(move.directory).ask(MigrationRequest.CUTOVER);
  }

  private void changeValue() {
    Path file = move.destination().member(1).dataDir().resolve("member/snap/db");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      String content = Files.readString(file, StandardCharsets.ISO_8859_1);
      assertThat(content).contains(VALUE);
      for (int at = content.indexOf(VALUE); at >= 0; at = content.indexOf(VALUE, at + 1)) {
        channel.write(ByteBuffer.wrap(new byte[] {'T'}), at);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restartWithChangedValue() {
    move.destination().member(1).kill();
    changeValue();
    try {
      move.destination().member(1).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void at(Phase chosen, Runnable action) {
    move.onPhase(
        phase -> {
          if (phase == chosen) {
            action.run();
          }
        });
  }

  /** A run may end because the member is away; the next one must then find the value. */
  private void assertRefused() {
    LodestoneException failure = Move.failure(run);
    if (!(failure instanceof VerificationException)) {
      move.onPhase(phase -> {});
      failure = Move.failure(move.start(move.migration(true)));
    }
    assertThat(failure).isInstanceOf(VerificationException.class).hasMessageContaining("victim");
    writer.stop();
    move.assertSourceTakesWrites();
  }

  @Test
  void digestsAreComparedInTheFenceAndHashKvAfterwards() throws Exception {
    askForCutover();
    run.join();
    assertThat(new MigrationDirectory(move.directory).entries())
        .filteredOn(entry -> entry.event() == JournalEntry.Event.PROVED)
        .extracting(entry -> entry.fact("proof"))
        .containsExactly(RunningProof.NAME, "HASH_KV");
    writer.stop();
    writer.assertAllAt(move.fresh());
  }

  @Test
  void aChangeBeforeTheBulkIsRefused() throws Exception {
    changeValue();
    askForCutover();
    assertRefused();
  }

  @Test
  void aChangeDuringTheBulkIsRefused() throws Exception {
    askForCutover();
    Path snapshots = move.directory.resolve("work");
    await()
        .atMost(Move.TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> Files.exists(snapshots));
    restartWithChangedValue();
    assertRefused();
  }

  @Test
  void aChangeAfterTheBulkIsRefused() throws Exception {
    at(Phase.FENCE, this::restartWithChangedValue);
    askForCutover();
    assertRefused();
  }

  @Test
  void aWriteAfterSomebodyHasDisarmedTheAlarmIsRefused() throws Exception {
    at(
        Phase.CONSISTENCY_CHECK,
        () -> {
          new AlarmFence(move.old).lower();
          Move.put(move.old, "late", VALUE);
        });
    askForCutover();
    assertThat(Move.failure(run))
        .isInstanceOf(VerificationException.class)
        .hasMessageContaining("after it was fenced");
    writer.stop();
    move.assertSourceTakesWrites();
  }

  @Test
  void aRoleThatIsAddedBehindTheFenceArrivesWithTheNextCutover() throws Exception {
    AuthRoleAddRequest role = AuthRoleAddRequest.newBuilder().setName("late").build();
    at(Phase.ALIGN, () -> move.old.write(AuthGrpc.getRoleAddMethod(), role));
    askForCutover();
    assertThat(Move.failure(run)).hasMessageContaining("users or roles changed");
    writer.stop();
    move.assertSourceTakesWrites();

    move.onPhase(phase -> {}).migration(true).run();

    assertThat(move.destination().etcdctl("role", "list")).contains("late");
    writer.assertAllAt(move.fresh());
  }

  @Test
  void leasesAndACompactionJustBeforeTheFenceArrive() throws Exception {
    LeaseGrantRequest lease = LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
    AtomicLong compacted = new AtomicLong();
    at(
        Phase.FENCE,
        () -> {
          move.old.write(LeaseGrpc.getLeaseGrantMethod(), lease);
          compacted.set(move.fresh().revision() - 1);
          move.old.compact(compacted.get());
        });
    askForCutover();
    run.join();

    assertThat(move.fresh().leases()).containsExactly(new LeaseId(7));
    assertThat(new CompactionProbe(move.fresh()).compactRevision()).isEqualTo(compacted.get());
  }

  @Test
  void aChangeUnderARunningMemberAfterTheBulkIsReportedAfterTheCutover() throws Exception {
    at(Phase.CONSISTENCY_CHECK, this::changeValue);
    askForCutover();
    assertThat(Move.failure(run)).hasMessageContainingAll("the clients have moved", "victim");
    assertThat(move.report().proof()).contains(MigrationReport.FAILED_PROOF);
  }
}
