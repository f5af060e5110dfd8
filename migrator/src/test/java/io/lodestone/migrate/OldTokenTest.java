package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.OldToken;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that has logged in at the source is told at once by the destination to log in again. */
@Tag("slow")
final class OldTokenTest {
  /** No number of requests brings a cluster there. */
  private static final long HIGH_INDEX = 5_000_000_000L;

  /** More than the margin with which a destination is seeded. */
  private static final int ENTRIES_WITHOUT_REVISION = 6_000;

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"BY_LOG, 3.5, 3", "BY_LOG, 3.4, 1", "BY_API, 3.5, 1"})
  void staysJustAheadOfSourceThatLogsMoreThanRevisions(
      MigrationMethod method, String release, int members) throws Exception {
    try (Move move = move(sourceAtHighIndex(true), release, members)) {
      if (method == MigrationMethod.BY_LOG) {
        move.tuned(MigrationBuilder::byLog);
      }
      CompletableFuture<Void> run = follow(move);
      IntStream.range(0, ENTRIES_WITHOUT_REVISION)
          .parallel()
          .forEach(entry -> assertThat(move.old.alarms()).isEmpty());
      OldToken token = logIn(move.source);

      move.migration(false).requestCutover();
      run.join();

      move.destination().endpoints().forEach(token::assertRefusedAt);
      OldToken ofDestination = logIn(move.destination());
      RaftIndexes.catchUp(move.old, move.fresh());
      ofDestination.assertRefusedAt(move.source.endpoints().get(0));
    }
  }

  @Test
  void seedsLateAboveSource() throws Exception {
    try (Move move = move(sourceAtHighIndex(true), "3.5", 1).seededLate()) {
      OldToken token = logIn(move.source);

      CompletableFuture<Void> run = move.start(move.migration(true));
      move.startDestination();
      run.join();

      token.assertRefusedAt(move.destination().endpoints().get(0));
    }
  }

  @Test
  void skipsAheadByLogIfAuthenticationIsEnabledAfterSeed() throws Exception {
    try (Move move = move(sourceAtHighIndex(false), "3.5", 1).tuned(MigrationBuilder::byLog)) {
      CompletableFuture<Void> run = follow(move);
      assertThat(raftIndex(move.fresh())).isLessThan(1_000);
      enableAuthentication(move.source);
      OldToken token = logIn(move.source);

      move.migration(false).requestCutover();
      run.join();

      token.assertRefusedAt(move.destination().endpoints().get(0));
    }
  }

  @Test
  void raisesRunningDestination() throws Exception {
    EtcdCluster source = plan("source").start();
    try (Move move = move(source, "3.5", 1).intoRunning()) {
      enableAuthentication(source);
      enableAuthentication(move.destination());
      for (int entry = 0; entry < 500; entry++) {
        assertThat(move.old.alarms()).isEmpty();
      }
      OldToken token = logIn(source);
      assertThat(move.migration(false).plan()).noneMatch(check -> check.name().equals("tokens"));

      move.start(move.migration(true)).join();

      token.assertRefusedAt(move.destination().endpoints().get(0));
    }
  }

  @Test
  void warnsOfRunningDestinationThatIsTooFarBehind() throws Exception {
    try (Move move = move(sourceAtHighIndex(true), "3.5", 1).intoRunning()) {
      enableAuthentication(move.destination());

      assertThat(move.migration(false).plan())
          .filteredOn(check -> check.name().equals("tokens"))
          .singleElement()
          .satisfies(check -> assertThat(check.verdict()).isEqualTo(PreflightCheck.Verdict.WARNING))
          .satisfies(check -> assertThat(check.hint()).contains("restart the clients"));
      move.start(move.migration(true)).join();

      assertThat(raftIndex(move.fresh())).isLessThan(1_000);
    }
  }

  @Test
  void ignoresRaftIndexOfDestinationWithJwt() throws Exception {
    String jwt =
        "--auth-token=jwt,sign-method=HS256,priv-key="
            + Files.writeString(folder.resolve("jwt"), "key");
    try (Move move =
        new Move(
                sourceAtHighIndex(true),
                EtcdRelease.of("3.5"),
                1,
                folder,
                options -> options.withUser("root", "r"),
                jwt)
            .intoRunning()) {
      enableAuthentication(move.destination());

      assertThat(move.migration(false).plan())
          .noneMatch(check -> check.name().equals("tokens"))
          .noneMatch(check -> check.verdict() == PreflightCheck.Verdict.PROBLEM);
      logIn(move.source).assertRefusedAt(move.destination().endpoints().get(0));
    }
  }

  private Move move(EtcdCluster source, String release, int members) {
    return new Move(
        source, EtcdRelease.of(release), members, folder, options -> options.withUser("root", "r"));
  }

  private static CompletableFuture<Void> follow(Move move) throws Exception {
    CompletableFuture<Void> run = move.start(move.migration(false));
    move.startDestination();
    move.awaitPhase(run, Phase.STEADY);
    return run;
  }

  private EtcdCluster.Plan plan(String name) {
    // OldToken sends its token without TLS.
    return EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(name)).flags("--unsafe-no-fsync");
  }

  private EtcdCluster sourceAtHighIndex(boolean authenticated) throws Exception {
    Path file = folder.resolve("snapshot.db");
    try (EtcdCluster first = plan("first").start()) {
      first.etcdctl("put", "key", "value");
      enableAuthentication(first);
      first.etcdctl("--user=root:r", "snapshot", "save", file.toString());
    }
    EtcdCluster.Plan plan = plan("source");
    try (RevisionStream stream =
            new SnapshotFileSource(file).openAtBase(StreamItem.Reason.INITIAL);
        RevisionSink sink =
            Move.seed(plan.peerUrls(), plan.dataDir("m1").getParent())
                .open(StoreImportOptions.EXACT, revision -> HIGH_INDEX)) {
      for (StreamItem item = stream.next();
          !(item instanceof StreamItem.End);
          item = stream.next()) {
        sink.accept(item);
      }
      assertThat(sink.commit()).isEqualTo(2);
    }
    EtcdCluster source = plan.start();
    if (!authenticated) {
      source.etcdctl("--user=root:r", "auth", "disable");
      source.etcdctl("user", "delete", "root");
    }
    return source;
  }

  private static void enableAuthentication(EtcdCluster cluster) throws Exception {
    cluster.etcdctl("user", "add", "root:r");
    cluster.etcdctl("user", "grant-role", "root", "root");
    cluster.etcdctl("auth", "enable");
  }

  private static OldToken logIn(EtcdCluster cluster) {
    return OldToken.from(cluster.endpoints().get(0), "root", "r");
  }

  private static long raftIndex(EtcdConnection cluster) {
    return cluster.status(cluster.endpoints().get(0)).getRaftIndex();
  }
}
