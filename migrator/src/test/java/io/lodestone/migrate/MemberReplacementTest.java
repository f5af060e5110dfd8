package io.lodestone.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.ClusterId;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.EtcdConnection;
import io.lodestone.concurrent.RunningJob;
import io.lodestone.migrate.directory.MigrationActivity;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.journal.MigrationOutcome;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.SecuredEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replaces the members of a cluster of stock etcd. */
@Tag("slow")
@Tag("ci")
final class MemberReplacementTest {
  @TempDir Path folder;

  private MigrationBuilder migration(EtcdCluster source, JoiningMembers joining) {
    return Migration.builder(
            Secured.withPassword(source.endpoints()), Secured.withPassword(joining.endpoints()))
        .directory(folder.resolve("migration"))
        .byMembers(joining.specs())
        .hooks(JoiningMembers.hooks(joining.startCommand()))
        .leaseGrace(Duration.ZERO)
        .timeout(Move.TIMEOUT);
  }

  private static void awaitPhase(Migration migration, Phase phase) {
    await()
        .atMost(Move.TIMEOUT)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(
            () ->
                migration.report().lastFailure().isPresent()
                    || migration.report().state().phase().equals(Optional.of(phase)));
  }

  static Stream<Arguments> successiveReleases() {
    return IntStream.rangeClosed(4, 6)
        .mapToObj(minor -> List.of("3." + minor, "3." + (minor + 1)))
        .filter(EtcdRelease.testedMinors()::containsAll)
        .map(pair -> Arguments.of(pair.get(0), pair.get(1)));
  }

  @ParameterizedTest
  @MethodSource("successiveReleases")
  void threeMembersOfOneReleaseAreReplacedByThreeOfTheNext(String from, String to)
      throws Exception {
    // Unlike of, find ignores LODESTONE_ETCD, which would make a pair skip a minor release.
    EtcdRelease oldRelease = EtcdRelease.find(from).orElseThrow();
    EtcdRelease newRelease = EtcdRelease.find(to).orElseThrow();
    try (EtcdCluster source = SecuredEtcd.of(oldRelease, folder.resolve("old")).members(3).start();
        JoiningMembers joining = new JoiningMembers(newRelease, 3, folder.resolve("new"));
        EtcdConnection old = Move.connect(source.endpoints());
        EtcdConnection all =
            Move.connect(
                Stream.concat(source.endpoints().stream(), joining.endpoints().stream()).toList());
        EtcdConnection fresh = Move.connect(joining.endpoints());
        Acknowledged writer = Acknowledged.start(all)) {
      ClusterId clusterId = old.clusterId();
      Migration migration = migration(source, joining).cutoverWhenSteady().build();
      assertThat(migration.plan())
          .filteredOn(check -> check.verdict() != PreflightCheck.Verdict.FINE)
          .extracting(PreflightCheck::name)
          .isEqualTo(from.equals("3.4") ? List.of("login", "release") : List.of());

      migration.run();

      writer.stop();
      writer.assertAllAt(fresh);
      assertThat(fresh.clusterId()).isEqualTo(clusterId);
      assertThat(fresh.memberList())
          .extracting(Member::getName)
          .containsExactlyInAnyOrder("new1", "new2", "new3");
      assertThat(fresh.memberList()).noneMatch(Member::getIsLearner);
      assertThat(migration.report().writersWaitedMillis()).hasValue(0);
    }
  }

  @Test
  void removesNewMemberThatDemandsNoCertificate() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    try (EtcdCluster source = SecuredEtcd.withoutUsers(release, folder.resolve("old")).start();
        JoiningMembers joining = JoiningMembers.unguarded(release, 1, folder.resolve("new"));
        EtcdConnection old = Move.connect(source.endpoints());
        EtcdConnection fresh = Move.connect(joining.endpoints())) {
      Migration migration =
          Migration.builder(
                  Secured.anonymous(source.endpoints()), Secured.anonymous(joining.endpoints()))
              .directory(folder.resolve("migration"))
              .byMembers(joining.specs())
              .hooks(JoiningMembers.hooks(joining.startCommand()))
              .timeout(Move.TIMEOUT)
              .cutoverWhenSteady()
              .build();

      assertThatThrownBy(migration::run)
          .isInstanceOf(HarmNotAcceptedException.class)
          .hasMessageContaining("new1 served anybody");

      assertThat(old.memberList()).hasSize(1);
      await().atMost(Move.TIMEOUT).until(() -> !fresh.isRunning(fresh.endpoints().get(0)));
    }
  }

  @Test
  void keepsOldLeaderUntilMachinesReportNoClient() throws Exception {
    EtcdRelease release = EtcdRelease.of("3.5");
    try (EtcdCluster source = SecuredEtcd.of(release, folder.resolve("old")).start();
        JoiningMembers joining = new JoiningMembers(release, 1, folder.resolve("new"));
        EtcdConnection fresh = Move.connect(joining.endpoints())) {
      RecordingMachines machines = new RecordingMachines(joining, folder.resolve("start.log"));
      machines.clients.add("patroni on db1");
      MigrationBuilder builder =
          migration(source, joining).hooks(MigrationOptions.Hooks.NONE).machines(machines);
      Migration migration = builder.cutoverWhenSteady().build();
      assertThat(migration.plan())
          .extracting(PreflightCheck::detail)
          .contains("all answer")
          .noneMatch(detail -> detail.contains("by hand"));
      RunningJob job = migration.start();
      try (job) {
        awaitPhase(migration, Phase.AWAIT_CLIENTS);
        assertThatThrownBy(migration::finish).hasMessageContaining("patroni on db1");
        assertThat(
                new MigrationDirectory(folder.resolve("migration"))
                    .activity()
                    .flatMap(MigrationActivity::clients)
                    .flatMap(RemainingClients::connections)
                    .map(RemainingClients.Connections::programs))
            .hasValue(List.of("patroni on db1"));
      }
      StatusResponse status = fresh.status(fresh.endpoints().get(0));
      assertThat(status.getLeader()).isNotEqualTo(status.getHeader().getMemberId());
      assertThatThrownBy(migration(source, joining).build()::run)
          .hasMessageContaining("was started with access to the members' machines");

      assertThat(migration.report().leftToDo()).isEmpty();
      machines.clients.clear();
      builder.build().run();

      assertThat(fresh.memberList()).extracting(Member::getName).containsExactly("new1");
      assertThat(machines.calls)
          .containsExactly(
              "close",
              "START_MEMBER",
              "MOVE_API_SERVER",
              "close",
              "verify",
              "RETIRE_MEMBER",
              "close");
      assertThat(migration.report().sourceRetired()).isTrue();
      assertThat(migration.report().leftToDo())
          .containsExactly("no repair; install it", "no log file; read the journal");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbortOrARollbackLeavesTheOldMemberAlone(boolean afterCutover) throws Exception {
    try (EtcdCluster source = SecuredEtcd.of(EtcdRelease.of("3.5"), folder.resolve("old")).start();
        JoiningMembers joining =
            new JoiningMembers(EtcdRelease.of("3.5"), 1, folder.resolve("new"));
        EtcdConnection old = Move.connect(source.endpoints())) {
      MigrationBuilder builder = migration(source, joining).keepRollback();
      Migration migration = (afterCutover ? builder.cutoverWhenSteady() : builder).build();
      RunningJob job = migration.start();
      try (job) {
        awaitPhase(migration, afterCutover ? Phase.REVERSE_SYNC : Phase.STEADY);
        assertThat(old.memberList()).hasSize(2);
      }

      if (afterCutover) {
        migration(source, joining).build().rollback();
      } else {
        migration(source, joining).build().abort();
      }

      assertThat(migration.report().state().outcome())
          .contains(afterCutover ? MigrationOutcome.ROLLED_BACK : MigrationOutcome.ABORTED);
      assertThat(old.memberList()).extracting(Member::getName).containsExactly("m1");
      assertThat(Move.put(old, "a", "1")).isEqualTo(2);
    }
  }
}
