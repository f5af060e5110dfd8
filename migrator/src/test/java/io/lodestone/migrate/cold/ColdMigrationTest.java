package io.lodestone.migrate.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationStatus;
import io.lodestone.migrate.Move;
import io.lodestone.migrate.RandomWrites;
import io.lodestone.migrate.Secured;
import io.lodestone.migrate.cold.ColdMigration.Moved;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a stopped cluster has left, into one that runs. */
final class ColdMigrationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  private EtcdCluster start(String minor, String name) throws Exception {
    return SecuredEtcd.of(EtcdRelease.of(minor), folder.resolve(name)).start();
  }

  /** Without the source's Raft index, a move with a password sends 20,000 more requests. */
  private static ColdMigration.Source withRaftIndex(ColdMigration.Source data) {
    return ColdMigration.Source.of(data, () -> false, () -> OptionalLong.of(1_000));
  }

  private ColdMigration migration(EtcdCluster destination, MigrationListener listener) {
    return new ColdMigration(
        Secured.withPassword(destination.endpoints()), folder.resolve("cold"), TIMEOUT, listener);
  }

  @ParameterizedTest
  @CsvSource({"3.4,3.5", "3.5,3.4"})
  void aSnapshotFileKeepsItsRevisions(String from, String to) throws Exception {
    Path file = folder.resolve("last.db");
    Set<LeaseId> leases = new HashSet<>();
    long revision;
    try (EtcdCluster source = start(from, "source");
        EtcdConnection connection = Move.connect(source.endpoints())) {
      leases.add(RandomWrites.until(connection, 300));
      connection.compact(connection.revision() - 20);
      source.etcdctl("snapshot", "save", file.toString());
      revision = connection.revision();
    }
    try (EtcdCluster destination = start(to, "destination");
        EtcdConnection fresh = Move.connect(destination.endpoints())) {
      Moved moved =
          migration(destination, MigrationListener.SILENT)
              .run(
                  "last.db",
                  withRaftIndex(
                      () -> SnapshotFileSource.verified(file).openAtBase(Reason.INITIAL)));
      assertThat(moved.revision()).isEqualTo(fresh.revision()).isEqualTo(revision);
      assertThat(moved.compactRevision()).isPositive();
      assertThat(fresh.leases()).isEqualTo(leases);
      assertThat(Move.put(fresh, "next", "there")).isEqualTo(moved.revision() + 1);
    }
  }

  @Test
  void reportsUsersThatAreLeftBehind() throws Exception {
    Path file = folder.resolve("last.db");
    try (EtcdCluster source = start("3.5", "source")) {
      source.etcdctl("put", "a", "1");
      source.etcdctl("snapshot", "save", file.toString());
    }
    AtomicInteger reports = new AtomicInteger();
    MigrationListener listener =
        new MigrationListener() {
          @Override
          public void entered(Phase phase) {}

          @Override
          public void progress(MigrationStatus status) {}

          @Override
          public void usersLeftBehind() {
            reports.incrementAndGet();
          }
        };

    try (EtcdCluster destination = start("3.5", "destination")) {
      Moved unused =
          migration(destination, listener)
              .run(
                  "last",
                  withRaftIndex(() -> new SnapshotFileSource(file).openAtBase(Reason.INITIAL)));
    }

    assertThat(reports).hasValue(1);
  }

  private static final class Halted extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void aMembersDirectoryIsMovedEvenIfTheMoveIsBrokenOff() throws Exception {
    try (EtcdCluster source = start("3.5", "source")) {
      source.etcdctl("put", "a", "1");
      for (int i = 0; i < 30; i++) {
        source.etcdctl("put", "k", "v" + i);
      }
      source.etcdctl("compaction", "20");
    }
    ColdMigration.Source member =
        withRaftIndex(
            () ->
                new MemberDirectorySource(folder.resolve("source/m1"), LogEnd.LAST_ENTRY)
                    .openAtBase(Reason.INITIAL));
    try (EtcdCluster destination = start("3.5", "destination");
        EtcdConnection fresh = Move.connect(destination.endpoints())) {
      assertThatThrownBy(
              () -> migration(destination, new HaltAt(Phase.CONSISTENCY_CHECK)).run("m1", member))
          .isInstanceOf(Halted.class);
      assertThatThrownBy(
              () -> migration(destination, MigrationListener.SILENT).run("other", member))
          .hasMessageContaining("moves m1, not other");
      Moved moved = migration(destination, MigrationListener.SILENT).run("m1", member);
      assertThat(moved.revision()).isEqualTo(32);
      assertThat(moved.compactRevision()).isEqualTo(20);
      assertThat(Move.get(fresh, "k")).isEqualTo("v29");
    }
  }

  @Test
  void aMoveGoesOnWithoutItsDirectoryAndBesideTheLeaseOfABackupAgent() throws Exception {
    Path file = folder.resolve("last.db");
    try (EtcdCluster source = start("3.5", "source")) {
      source.etcdctl("put", "a", "1");
      source.etcdctl("snapshot", "save", file.toString());
    }
    ColdMigration.Source snapshot =
        withRaftIndex(() -> new SnapshotFileSource(file).openAtBase(Reason.INITIAL));
    try (EtcdCluster destination = start("3.5", "destination");
        EtcdConnection fresh = Move.connect(destination.endpoints())) {
      destination.etcdctl("lease", "grant", "5");
      assertThatThrownBy(
              () ->
                  migration(destination, new HaltAt(Phase.CONSISTENCY_CHECK)).run("last", snapshot))
          .isInstanceOf(Halted.class);
      DurableFiles.deleteTree(folder.resolve("cold"));

      ColdMigration next = migration(destination, MigrationListener.SILENT);
      next.adopt("last", fresh.clusterId());

      assertThat(next.run("last", snapshot).revision()).isEqualTo(2);
    }
  }

  private record HaltAt(Phase phase) implements MigrationListener {
    @Override
    public void entered(Phase next) {
      if (next == phase) {
        throw new Halted();
      }
    }

    @Override
    public void progress(MigrationStatus status) {}
  }

  @Test
  void aDestinationWithKeysIsRefused() throws Exception {
    try (EtcdCluster destination = start("3.5", "destination");
        EtcdConnection fresh = Move.connect(destination.endpoints())) {
      Move.put(fresh, "mine", "1");
      assertThatThrownBy(
              () ->
                  migration(destination, MigrationListener.SILENT)
                      .run("none", () -> new SnapshotFileSource(folder).openAtBase(Reason.INITIAL)))
          .hasMessageContaining("it has 1 key");
      assertThat(Move.get(fresh, "mine")).isEqualTo("1");
    }
  }

  @Test
  void refusesUsedDestinationBeforeWritingToIt() throws Exception {
    Path file = folder.resolve("last.db");
    try (EtcdCluster source = start("3.5", "source");
        EtcdCluster destination = start("3.5", "destination");
        EtcdConnection fresh = Move.connect(destination.endpoints())) {
      for (EtcdCluster side : List.of(source, destination)) {
        side.etcdctl("put", "trial", side.endpoints().get(0));
        side.etcdctl("del", "trial");
      }
      source.etcdctl("put", "a", "1");
      source.etcdctl("snapshot", "save", file.toString());

      assertThatThrownBy(
              () ->
                  migration(destination, MigrationListener.SILENT)
                      .run("last", () -> new SnapshotFileSource(file).openAtBase(Reason.INITIAL)))
          .hasMessageContaining("it has used up 3 revisions");
      assertThat(fresh.revision()).isEqualTo(3);
    }
  }
}
