package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.FullRestore;
import io.lodestone.restore.InitialCluster;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.users.RecordedUsers;
import io.lodestone.restore.users.UserChanges;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goes back past changes of users and passwords, on stock etcd. */
@Tag("slow")
final class RestoredUsersTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final long EARLY = 2;

  @TempDir Path folder;

  private final List<String> reported = new ArrayList<>();
  private final RecoveryListener listener =
      new RecoveryListener() {
        @Override
        public boolean wantsUsers() {
          return true;
        }

        @Override
        public void usersCompared(UserChanges changes) {
          reported.addAll(changes.describe());
        }
      };

  private ScriptedMachine host;
  private String rootPassword = "first";

  @BeforeEach
  void backUpBeforeAndAfterChanges() throws Exception {
    host = new ScriptedMachine(folder.resolve("root"), "host", "m1");
    host.install(List.of(host));
    host.systemctl("start");
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .untilAsserted(() -> host.etcdctl("get", "key"));
    host.etcdctl("put", "key", "early");
    host.etcdctl("user", "add", "root:first");
    host.etcdctl("user", "add", "app:leaked");
    host.etcdctl("user", "add", "former:former");
    host.etcdctl("user", "grant-role", "root", "root");
    host.etcdctl("auth", "enable");
    appendBase();

    asRoot("put", "key", "late");
    asRoot("user", "add", "late:late");
    asRoot("user", "delete", "former");
    asRoot("role", "add", "reader");
    asRoot("user", "grant-role", "app", "reader");
    changePassword("app", "fresh");
    changePassword("root", "second");
    appendBase();
  }

  @AfterEach
  void stop() throws Exception {
    host.systemctl("stop");
  }

  @Test
  @Tag("ci")
  void recoveryKeepsPresentPasswordOfRootAndNamesWhatGoesBack() throws Exception {
    try (Recovery recovery = recoveryToEarlyPoint()) {
      RecoveryOverview unused = recovery.plan();
      assertThat(reported)
          .startsWith(
              "the present password stays for root",
              "the old password is valid again for app",
              "users that were added later are lost: late",
              "deleted users come back: former",
              "users get their old roles back: app",
              "roles go back to their old state: reader");
      assertThat(recovery.run().get(0).proof().flatMap(HashProof::hash)).isPresent();
    }

    assertThat(asRoot("get", "key")).contains("early");
    assertThatThrownBy(() -> host.etcdctl("--user=root:first", "get", "key"))
        .hasMessageContaining("authentication failed");
  }

  @Test
  void recoveryKeepsPasswordThatWasChangedAfterEarlierRecovery() throws Exception {
    String first;
    try (Recovery recovery = recoveryToEarlyPoint()) {
      first = recovery.plan().plan().point().lineage().orElseThrow();
      recovery.run();
    }
    appendBase();
    changePassword("root", "third");
    appendBase();

    try (Recovery recovery = recovery(Optional.of(first)).at(RecoveryTarget.of(EARLY + 1), "3")) {
      recovery.run();
    }

    assertThat(asRoot("get", "key")).contains("late");
  }

  @Test
  @Tag("ci")
  void resetsForgottenRootPasswordWithoutBackup() throws Exception {
    host.systemctl("stop");
    rootPassword = "new";

    try (Recovery recovery = resetting(RecoverySource.survivor())) {
      assertThat(recovery.run().get(0).proof().flatMap(HashProof::hash)).isPresent();
    }

    assertThat(asRoot("get", "key")).contains("late");
    assertThatThrownBy(() -> host.etcdctl("get", "key")).hasMessageContaining("user name is empty");
    assertThatThrownBy(() -> host.etcdctl("--user=root:second", "get", "key"))
        .hasMessageContaining("authentication failed");
    assertThatThrownBy(() -> host.etcdctl("--user=app:fresh", "get", "key"))
        .hasMessageContaining("permission denied");
  }

  @Test
  void savesResetPasswordOnlyForAgentOfThatClusterUntilUndo() throws Exception {
    String entry =
        "  %s: {source: {endpoints: ['%s'], user: root, password-file: /etc/lodestone/%1$s.password}, repository: /backups/%1$s}\n";
    host.write(
        "/etc/lodestone/agent.yaml",
        "clusters:\n"
            + entry.formatted("own", host.client)
            + entry.formatted("other", "http://127.0.0.1:" + FreePorts.take()));
    host.write("/etc/lodestone/own.password", "second");
    host.write("/etc/lodestone/other.password", "unrelated");
    Path own = host.machine.resolve("/etc/lodestone/own.password");
    host.systemctl("stop");
    rootPassword = "new";

    try (Recovery recovery = resetting(RecoverySource.survivor())) {
      assertThat(recovery.plan().hosts().get(0).files().rewritten())
          .containsExactly("/etc/lodestone/own.password");
      assertThat(own).hasContent("second");
      recovery.run();
    }

    assertThat(own).hasContent("new");
    assertThat(own.resolveSibling("other.password")).hasContent("unrelated");
    try (Recovery recovery = Recovery.from(RecoverySource.survivor()).on(host.machine)) {
      recovery.undo();
    }
    assertThat(own).hasContent("second");
  }

  @Test
  void resetsRootPasswordRightAfterSameRecoveryButOnlyOnce() throws Exception {
    try (Recovery recovery = recoveryToEarlyPoint()) {
      recovery.run();
    }
    rootPassword = "new";

    for (Origin origin : List.of(Origin.NEW, Origin.FINISHED)) {
      try (Recovery recovery = recoveryToEarlyPoint().resettingRootPassword()) {
        assertThat(recovery.plan().origin()).isEqualTo(origin);
        recovery.run();
      }
    }

    assertThat(asRoot("get", "key")).contains("early");
  }

  @Test
  void refusesResetWithoutLoginOrForSomeMembers() throws Exception {
    host.systemctl("stop");
    try (Recovery recovery = resetting(RecoverySource.survivor()).withLogin(MemberLogin.NONE)) {
      assertThatThrownBy(recovery::plan).hasMessageContaining("new password is missing");
    }
    String members = "m1=" + host.peer + ",m2=http://127.0.0.1:" + FreePorts.take();
    try (Recovery recovery =
        resetting(RecoverySource.survivor()).withMembers(InitialCluster.parse(members).members())) {
      assertThatThrownBy(recovery::plan).hasMessageContaining("all members at once");
    }
  }

  private Recovery resetting(RecoverySource source) {
    return Recovery.from(source)
        .on(host.machine)
        .withLogin(
            new MemberLogin(Optional.of("root"), rootPassword, Optional.empty(), Optional.empty()))
        .resettingRootPassword();
  }

  @Test
  void refusesPlanWhosePasswordHasChangedAgain() throws Exception {
    try (Recovery recovery = recoveryToEarlyPoint()) {
      RecoveryOverview unused = recovery.plan();
      changePassword("root", "third");
      appendBase();

      assertThatThrownBy(recovery::run).hasMessageContaining("has changed since the plan");
    }
    assertThat(asRoot("get", "key")).contains("late");

    try (Recovery recovery = recoveryToEarlyPoint()) {
      recovery.run();
    }
    assertThat(asRoot("get", "key")).contains("early");
  }

  @Test
  void restoreKeepsPresentPasswordOfRootAndLeavesStreamOfPointExact() throws Exception {
    Restore restore = restore().at(EARLY);
    EtcdCluster.Plan next = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("next"));
    restore
        .into(
            RestoreTarget.dataDirectory(
                next.dataDir("m1"), "m1", InitialCluster.parse("m1=" + next.peerUrls().get("m1"))))
        .run();

    assertThat(reported).contains("the present password stays for root");
    try (EtcdCluster restored = next.start()) {
      assertThat(restored.etcdctl("--user=root:second", "get", "key")).contains("early");
    }
    assertThat(restore.recordedUsers().rejects("root", "second")).isFalse();
    assertThat(restore.recordedUsers().rejects("app", "leaked")).isFalse();
    try (RevisionStream exact = restore.openForNewCluster()) {
      assertThat(RecordedUsers.read(exact).rejects("root", "first")).isFalse();
    }
  }

  @Test
  void planOfNewestPointNamesUsersThatBackupHas() throws Exception {
    assertThat(restore().plan().revision()).isEqualTo(EARLY + 1);

    assertThat(reported)
        .singleElement()
        .asString()
        .startsWith("the backup last recorded app, late, root at ")
        .endsWith("is missing");
  }

  @Test
  void restoresPointWithoutAuthenticationOnlyIfAccepted() throws Exception {
    long open = backUpWhileAuthenticationIsOff();
    Path file = folder.resolve("open.db");
    FullRestore restore = restore().at(open).into(RestoreTarget.snapshotFile(file));

    assertThat(restore.operation().plan().harms())
        .extracting(Harm::kind)
        .containsExactly(Harm.Kind.LOST_AUTHENTICATION);
    assertThatThrownBy(restore::run).isInstanceOf(HarmNotAcceptedException.class);
    assertThat(file).doesNotExist();

    restore.accepting(Consent.to(Harm.Kind.LOST_AUTHENTICATION)).run();
    assertThat(file).exists();
  }

  @Test
  void recoversPointWithoutAuthenticationOnlyIfAccepted() throws Exception {
    long open = backUpWhileAuthenticationIsOff();

    try (Recovery ofSnapshot =
        Recovery.from(RecoverySource.snapshot(SnapshotArchive.at(folder.resolve("off.db"))))
            .on(host.machine)
            .replacingRunningCluster()) {
      assertThatThrownBy(ofSnapshot::run)
          .isInstanceOf(HarmNotAcceptedException.class)
          .hasMessageContaining("the member on host has authentication on");
    }
    try (Recovery recovery = recovery(Optional.empty()).at(RecoveryTarget.of(open), "open")) {
      assertThatThrownBy(recovery::run)
          .isInstanceOf(HarmNotAcceptedException.class)
          .hasMessageContaining("authentication is on in the newest backup");
      assertThatThrownBy(() -> host.etcdctl("get", "key"))
          .hasMessageContaining("user name is empty");

      recovery.accepting(Consent.to(Harm.Kind.LOST_AUTHENTICATION)).run();
    }
    assertThat(host.etcdctl("get", "key")).contains("open");
  }

  /** Returns the revision of that backup, and leaves a later one with authentication on. */
  private long backUpWhileAuthenticationIsOff() throws Exception {
    asRoot("put", "key", "open");
    asRoot("auth", "disable");
    appendBase();
    host.etcdctl("snapshot", "save", folder.resolve("off.db").toString());
    host.etcdctl("auth", "enable");
    asRoot("put", "key", "guarded");
    appendBase();
    return EARLY + 2;
  }

  private Restore restore() {
    return Restore.from(RestoreSource.repository(backup()).withKeyset(KEYSET))
        .reportingTo(listener);
  }

  private Recovery recoveryToEarlyPoint() {
    return recovery(Optional.empty()).at(RecoveryTarget.of(EARLY), "2");
  }

  private Recovery recovery(Optional<String> lineage) {
    return Recovery.from(RecoverySource.repository(backup(), KEYSET, lineage))
        .on(host.machine)
        .withLogin(
            new MemberLogin(Optional.of("root"), rootPassword, Optional.empty(), Optional.empty()))
        .replacingRunningCluster()
        .reportingTo(listener);
  }

  private String backup() {
    return folder.resolve("backup").toString();
  }

  @CanIgnoreReturnValue
  private String asRoot(String... arguments) throws Exception {
    return host.etcdctl(
        Stream.concat(Stream.of("--user=root:" + rootPassword), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private EtcdConnection connect() {
    return EtcdConnection.open(ClientOptions.of(host.client).withUser("root", rootPassword));
  }

  private void changePassword(String user, String password) {
    try (EtcdConnection cluster = connect()) {
      cluster.write(
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password).build());
    }
    rootPassword = user.equals("root") ? password : rootPassword;
  }

  private void appendBase() throws Exception {
    Path snapshot = folder.resolve("base.db");
    asRoot("snapshot", "save", snapshot.toString());
    try (EtcdConnection cluster = connect();
        Repository repository = Repository.openOrCreate(ObjectStores.open(backup()), KEYSET);
        RevisionStream base = new SnapshotFileSource(snapshot).openAtBase(Reason.AUTH_CHANGED);
        RepositoryWriter writer =
            Writers.open(
                repository,
                cluster.clusterId().value(),
                WriterIdentity.here("test"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT)) {
      for (StreamItem item = base.next(); !(item instanceof StreamItem.End); item = base.next()) {
        writer.accept(item);
      }
      long unused = writer.commit();
    }
  }
}
