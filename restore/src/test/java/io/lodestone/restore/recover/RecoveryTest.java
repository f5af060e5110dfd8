package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.api.Consent;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.MemberDataCheck;
import io.lodestone.repository.files.FileSet;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.repository.format.WriterIdentity;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.notes.ConfiguredCluster;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.owner.Ownership;
import io.lodestone.repository.recovery.RecoveryRecords;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.state.SeenEntries;
import io.lodestone.repository.state.SeenEntry;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.repository.write.Writers;
import io.lodestone.restore.archive.SnapshotArchive;
import io.lodestone.restore.archive.SnapshotImport;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.machine.find.InstallationFinder;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.Origin;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryListener.Step;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.restore.state.StateDirectory;
import io.lodestone.restore.swap.DataSwap;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.FlakyTcpProxy;
import io.lodestone.testkit.OldToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovers one member of stock etcd on a {@link ScriptedMachine}. */
@Tag("slow")
final class RecoveryTest {
  private static final Keyset KEYSET = Keyset.generate();
  private static final String SETTINGS = ScriptedMachine.SETTINGS;

  @TempDir Path folder;

  private ScriptedMachine host;
  private Machine machine;

  @BeforeEach
  void backUpAndWriteMore() throws Exception {
    host = new ScriptedMachine(folder.resolve("root"), "host", "m1");
    host.install(List.of(host));
    machine = host.machine;
    systemctl("start");
    awaitKeys();
    etcdctl("put", "early", "1");
    etcdctl("snapshot", "save", folder.resolve("snapshot.db").toString());
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(folder.resolve("snapshot.db").toString())).into(repository);
    }
    etcdctl("put", "late", "2");
  }

  @AfterEach
  void stop() throws Exception {
    systemctl("stop");
  }

  private void write(String path, String text) throws IOException {
    host.write(path, text);
  }

  private void systemctl(String verb) throws IOException, InterruptedException {
    host.systemctl(verb);
  }

  @CanIgnoreReturnValue
  private String etcdctl(String... arguments) throws IOException, InterruptedException {
    return host.etcdctl(arguments);
  }

  private void awaitKeys(String... keys) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .untilAsserted(
            () ->
                assertThat(
                        etcdctl("get", "", "--prefix", "--keys-only")
                            .lines()
                            .filter(line -> !line.isEmpty()))
                    .containsExactly(keys));
  }

  private Repository openBackup() throws IOException {
    return Repository.openOrCreate(ObjectStores.open(folder.resolve("backup").toString()), KEYSET);
  }

  /** Gives up the key that was written after the backup. */
  private Recovery fromBackup() {
    return withDefaults().accepting(Consent.to(Harm.Kind.LOST_WRITES));
  }

  private Recovery withDefaults() {
    return Recovery.from(
            RecoverySource.repository(
                folder.resolve("backup").toString(), KEYSET, Optional.empty()))
        .on(machine);
  }

  private static List<RecoveredMember> run(Recovery recovery) throws Exception {
    try (recovery) {
      return recovery.run();
    }
  }

  private void undo() throws Exception {
    try (Recovery recovery = fromBackup()) {
      recovery.undo();
    }
  }

  @Test
  void recoversWhatIsLeftOfRolledBackBackupOnlyIfAccepted() throws Exception {
    try (Repository backup = openBackup()) {
      SeenEntries.in(machine.resolve("/var/lib/lodestone"))
          .save(
              new SeenEntry(
                  backup.location(), "default", backup.lineages().get(0), 3, Instant.now(), true));
    }
    systemctl("stop");

    assertThatThrownBy(() -> run(withDefaults()))
        .isInstanceOfSatisfying(
            HarmNotAcceptedException.class,
            refused ->
                assertThat(refused.harms())
                    .filteredOn(harm -> harm.description().contains("rolled back"))
                    .singleElement()
                    .asString()
                    .contains("revision 3", "recover from a copy"));
    run(fromBackup());

    awaitKeys("early");
  }

  @Test
  void namesQuotaInPlanAndAgainWithRestoredData() throws Exception {
    systemctl("stop");
    write(SETTINGS, machine.text(SETTINGS).orElseThrow() + "ETCD_QUOTA_BACKEND_BYTES=32\n");
    List<String> warnings = new ArrayList<>();
    RecoveryListener listener =
        new RecoveryListener() {
          @Override
          public void warning(String text) {
            if (text.contains("--quota-backend-bytes=1073741824")) {
              warnings.add(text);
            }
          }
        };

    try (Recovery recovery = fromBackup().reportingTo(listener)) {
      RecoveryOverview unused = recovery.plan();
      assertThat(warnings).singleElement().asString().contains("etcd on host", "quota of 32 B");
      recovery.run();
    }

    assertThat(warnings).last().asString().contains("member m1", "refuses writes");
  }

  private interface Event {
    void happen() throws IOException, InterruptedException;
  }

  private static RecoveryListener before(Step chosen, Event event) {
    return new RecoveryListener() {
      @Override
      public void step(Step step, String host) {
        try {
          if (step == chosen) {
            event.happen();
          }
        } catch (IOException | InterruptedException e) {
          throw new IllegalStateException("broken off", e);
        }
      }
    };
  }

  private void breakOffBefore(Step step) {
    Event failure =
        () -> {
          throw new IOException();
        };
    assertThatThrownBy(
            () -> run(fromBackup().replacingRunningCluster().reportingTo(before(step, failure))))
        .hasMessage("broken off");
  }

  @Test
  @Tag("ci")
  void aClusterWithAQuorumIsRefusedAndGoesOn() {
    assertThatThrownBy(() -> run(fromBackup())).hasMessageContaining("still has a quorum");
    assertThatThrownBy(() -> run(Recovery.from(RecoverySource.survivor()).on(machine)))
        .hasMessageContaining("has a quorum");
    awaitKeys("early", "late");
  }

  @Test
  void warnsOfMemberWithLaterRolesAtSameRevision() throws Exception {
    Path snapshot = folder.resolve("same.db");
    etcdctl("snapshot", "save", snapshot.toString());
    etcdctl("role", "add", "late");
    // A snapshot makes etcd commit its database.
    etcdctl("snapshot", "save", folder.resolve("unused.db").toString());
    systemctl("stop");
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(snapshot.toString())).into(repository);
    }
    List<String> ahead = new ArrayList<>();

    try (Recovery recovery =
        fromBackup()
            .reportingTo(
                new RecoveryListener() {
                  @Override
                  public void newerUsers(String name) {
                    ahead.add(name);
                  }
                })) {
      assertThat(recovery.plan().plan().point().revision()).isEqualTo(3);
    }

    assertThat(ahead).containsExactly("host");
  }

  @Test
  @Tag("ci")
  void brokenOffBeforeAnyStepItIsUndoneOrContinued() throws Exception {
    List<Step> steps =
        List.of(Step.RESTORE, Step.STOP, Step.REPLACE, Step.START, Step.PROVE, Step.FINISH);
    for (Step step : steps) {
      breakOffBefore(step);
      undo();
      awaitKeys("early", "late");
    }
    steps.forEach(this::breakOffBefore);
    assertThatThrownBy(() -> run(fromBackup().at(RecoveryTarget.of(2), "2")))
        .hasMessageContaining("another recovery is in progress");

    assertThat(run(fromBackup()).get(0).proof().flatMap(HashProof::hash)).isPresent();
    awaitKeys("early");

    etcdctl("put", "new", "3");
    run(fromBackup().replacingRunningCluster());
    awaitKeys("early", "new");
    undo();
    awaitKeys("early", "late");
  }

  @Test
  @Tag("ci")
  void aMemberThatWasStartedEmptyBetweenTwoMovesHidesNoData() throws Exception {
    breakOffBefore(Step.REPLACE);
    List<DataSwap> swaps;
    try (Stream<Path> entries = Files.list(machine.resolve("/var/lib/etcd"))) {
      String aside =
          entries
              .map(path -> path.getFileName().toString())
              .filter(name -> name.startsWith(DataSwap.PREFIX))
              .findFirst()
              .orElseThrow();
      swaps = DataSwap.of(machine, new InstallationFinder(machine).find(Optional.empty()), aside);
    }
    for (DataSwap swap : swaps) {
      swap.setOldAside();
    }
    systemctl("start");
    awaitKeys();
    assertThat(swaps.get(1).old()).isDirectoryContaining("glob:**.wal");
    assertThat(swaps.get(1).staged()).isDirectoryContaining("glob:**.wal");

    run(fromBackup());
    awaitKeys("early");
    undo();
    awaitKeys("early", "late");
  }

  @Test
  @Tag("ci")
  void theProofHoldsWhileClientsWrite() throws Exception {
    Event writes =
        () -> {
          etcdctl("put", "early", "changed");
          etcdctl("put", "new", "3");
        };
    Recovery recovery =
        Recovery.from(RecoverySource.snapshot(SnapshotArchive.at(folder.resolve("snapshot.db"))))
            .on(machine);
    List<RecoveredMember> members =
        run(recovery.replacingRunningCluster().reportingTo(before(Step.PROVE, writes)));
    assertThat(members.get(0).proof().flatMap(HashProof::hash)).isPresent();
  }

  @Test
  @Tag("ci")
  void aMemberThatRunsOnOtherDataFailsTheProof() throws Exception {
    write(
        SETTINGS,
        Files.readString(machine.resolve(SETTINGS)).replace("_DIR=/", "_DIR=/elsewhere/"));
    assertThatThrownBy(() -> run(fromBackup().replacingRunningCluster()))
        .hasMessageContaining("does not serve what was restored");
  }

  @Test
  @Tag("ci")
  void aDamagedSourceStopsNothing() throws Exception {
    byte[] bytes = Files.readAllBytes(folder.resolve("snapshot.db"));
    bytes[bytes.length - 1]++;
    Recovery recovery =
        Recovery.from(
            RecoverySource.snapshot(
                SnapshotArchive.at(Files.write(folder.resolve("bad.db"), bytes))));
    assertThatThrownBy(() -> run(recovery.on(machine).replacingRunningCluster()))
        .isInstanceOf(CorruptDataException.class);
    awaitKeys("early", "late");

    run(fromBackup().replacingRunningCluster());
    awaitKeys("early");
  }

  /** Gives the lock one holder at revision 4 and another at 5. Returns their leases. */
  private List<String> backUpTakeover() throws Exception {
    List<String> leases = List.of(takeLock("first"), takeLock("second"));
    backUp("later.db");
    return leases;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void endsLeasesOfLockThatChangedItsHolder(boolean fromSnapshot) throws Exception {
    List<String> leases = backUpTakeover();
    Recovery recovery =
        fromSnapshot
            ? Recovery.from(RecoverySource.snapshot(SnapshotArchive.at(folder.resolve("later.db"))))
                .on(machine)
            : fromBackup();

    List<RecoveredMember> members =
        run(recovery.at(RecoveryTarget.of(4), "4").replacingRunningCluster());

    assertThat(members.get(0).proof().flatMap(HashProof::hash)).isPresent();
    assertThat(etcdctl("lease", "list")).contains("found 1 leases").doesNotContain(leases);
    assertThat(etcdctl("get", "lock")).contains("second");
  }

  @Test
  @Tag("ci")
  void endsLeaseOfLockThatChangesItsHolderAfterThePlan() throws Exception {
    String former = takeLock("former");
    backUp("locked.db");
    long point = revision();
    etcdctl("put", "mistake", "");
    backUp("mistake.db");

    try (Recovery recovery =
        fromBackup().at(RecoveryTarget.of(point), "" + point).replacingRunningCluster()) {
      assertThat(recovery.holderChanges().orElseThrow().count()).isZero();
      etcdctl("lease", "revoke", former);
      String unused = takeLock("present");
      assertThat(recovery.run().get(0).proof().flatMap(HashProof::hash)).isPresent();
    }

    assertThat(etcdctl("lease", "list")).contains("found 1 leases").doesNotContain(former);
    awaitKeys("early", "late", "lock");
  }

  @Test
  @Tag("ci")
  void endsLeasesOnlyAtPointOfReplacedLineage() throws Exception {
    String former = takeLock("former");
    backUp("locked.db");
    long point = revision();
    systemctl("stop");
    run(withDefaults());
    assertThat(etcdctl("lease", "list")).contains(former);
    etcdctl("lease", "revoke", former);
    String present = takeLock("present");
    backUpUnderClusterId();
    systemctl("stop");

    List<RecoveredMember> members = run(withDefaults().at(RecoveryTarget.of(point), "" + point));

    assertThat(members.get(0).proof().flatMap(HashProof::hash)).isPresent();
    assertThat(etcdctl("lease", "list")).contains("found 1 leases").doesNotContain(former, present);
    awaitKeys("early", "late", "lock");
    undo();
    assertThat(etcdctl("lease", "list")).contains(present);
  }

  /** Returns the holder's lease. */
  private String takeLock(String holder) throws Exception {
    String lease = etcdctl("lease", "grant", "600").split(" ", -1)[1];
    etcdctl("put", "lock", holder, "--lease=" + lease);
    return lease;
  }

  /** An import cannot know the cluster's id, by which a recovered cluster is recognized. */
  private void backUpUnderClusterId() throws Exception {
    Path snapshot = folder.resolve("base.db");
    etcdctl("snapshot", "save", snapshot.toString());
    try (EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(host.client));
        Repository repository = openBackup();
        RevisionStream base = new SnapshotFileSource(snapshot).openAtBase(Reason.INITIAL);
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

  private void backUp(String file) throws Exception {
    etcdctl("snapshot", "save", folder.resolve(file).toString());
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(folder.resolve(file).toString())).into(repository);
    }
  }

  @Test
  @Tag("ci")
  void reportsChangedLockHolderAndDropsLeasedKeys() throws Exception {
    var unused = backUpTakeover();
    try (Recovery keeping = fromBackup().at(RecoveryTarget.of(4), "4").replacingRunningCluster()) {
      assertThat(keeping.holderChanges().orElseThrow().count()).isEqualTo(1);
    }

    List<RecoveredMember> members =
        run(
            fromBackup()
                .at(RecoveryTarget.of(4), "4")
                .replacingRunningCluster()
                .withoutLeasedKeys());

    assertThat(members.get(0).proof().flatMap(HashProof::hash)).isPresent();
    awaitKeys("early", "late");
    assertThat(etcdctl("lease", "list")).contains("found 0 leases");
    try (Recovery repeated = fromBackup().at(RecoveryTarget.of(4), "4")) {
      assertThat(repeated.plan().plan().dropsLeasedKeys()).isTrue();
    }
  }

  @Test
  @Tag("ci")
  void startsAboveRecoveryThatWasUndone() throws Exception {
    run(fromBackup().replacingRunningCluster());
    assertThatThrownBy(() -> run(fromBackup().withoutLeasedKeys()))
        .hasMessageContaining("keeps leased keys");
    undo();
    Files.delete(machine.resolve(StateDirectory.PATH + "/journal.json"));

    run(fromBackup().replacingRunningCluster().withoutLeasedKeys());

    assertThat(etcdctl("get", "early", "-w", "json")).contains("\"revision\":6000000000");
  }

  private long revision() throws Exception {
    Matcher header =
        Pattern.compile("\"revision\":(\\d+)").matcher(etcdctl("get", "x", "-w", "json"));
    assertThat(header.find()).isTrue();
    return Long.parseLong(header.group(1));
  }

  @Test
  @Tag("ci")
  void undoesAboveEveryRevisionThatClientsHaveSeen() throws Exception {
    String aside = run(fromBackup().replacingRunningCluster()).get(0).aside();
    etcdctl("put", "new", "3");
    long seen = revision();

    try (Recovery recovery = Recovery.from(RecoverySource.survivor()).on(machine)) {
      assertThat(recovery.planUndo().whyRevisionFalls()).isEmpty();
      assertThat(recovery.undo().get(0).proof().flatMap(HashProof::hash)).isPresent();
    }

    awaitKeys("early", "late");
    long undone = revision();
    assertThat(undone).isGreaterThan(seen);
    assertThat(machine.resolve(aside + "/old/member/snap/db")).exists();
    undo();
    assertThat(revision()).as("after a repeated undo").isEqualTo(undone);
  }

  @Test
  void doesNotReportEmptiedMemberAsRecoveredWhileItHangs() throws Exception {
    systemctl("stop");
    run(fromBackup());
    systemctl("stop");
    DurableFiles.deleteTree(machine.resolve("/var/lib/etcd/member"));
    DurableFiles.deleteTree(machine.resolve("/wal"));
    systemctl("start");
    awaitKeys();
    ProgramRunner.run(List.of("kill", "-STOP", Files.readString(machine.resolve("/pid")).strip()));

    try (Recovery recovery = fromBackup().replacingRunningCluster()) {
      assertThat(recovery.plan().origin()).isNotEqualTo(Origin.FINISHED);
    }
  }

  @Test
  void saysThatRevisionFallsIfOldDataAreDamaged() throws Exception {
    systemctl("stop");
    Files.write(machine.resolve("/var/lib/etcd/member/snap/db"), new byte[8192]);
    DurableFiles.deleteTree(machine.resolve("/wal"));
    run(fromBackup());

    try (Recovery recovery = fromBackup()) {
      assertThat(recovery.planUndo().whyRevisionFalls()).isPresent();
      recovery.undo();
    }

    assertThat(machine.resolve("/var/lib/etcd/member/snap/db")).hasSize(8192);
  }

  @ParameterizedTest
  @Tag("ci")
  @ValueSource(booleans = {true, false})
  void leavesClusterThatHealsAfterThePlan(boolean staysUp) throws Exception {
    stopWithDatabaseCommitted();
    Event heals =
        () -> {
          systemctl("start");
          awaitKeys("early", "late");
          etcdctl("put", "new", "3");
          if (!staysUp) {
            stopWithDatabaseCommitted();
          }
        };

    assertThatThrownBy(() -> run(fromBackup().reportingTo(before(Step.STOP, heals))))
        .hasMessageContaining(staysUp ? "still has a quorum" : "since the plan was made");

    assertThat(StateDirectory.isChanging(machine)).isFalse();
    assertThat(machine.resolve("/var/lib/etcd")).isDirectoryNotContaining("glob:**recover*");
    systemctl("start");
    awaitKeys("early", "late", "new");
  }

  @Test
  void movesNoDataUnderMemberThatIsStartedAgain() throws Exception {
    Event restart =
        () -> {
          systemctl("start");
          awaitKeys("early", "late");
        };

    assertThatThrownBy(
            () ->
                run(
                    fromBackup()
                        .replacingRunningCluster()
                        .reportingTo(before(Step.REPLACE, restart))))
        .hasMessageContaining("a running member has locked");

    awaitKeys("early", "late");
    run(fromBackup());
    awaitKeys("early");
  }

  @Test
  void refusesForceNewClusterBeforeAnythingStops() throws Exception {
    Event edit =
        () ->
            write(
                "/etc/systemd/system/etcd.service.d/force.conf",
                "Environment=ETCD_FORCE_NEW_CLUSTER=true");

    assertThatThrownBy(
            () ->
                run(fromBackup().replacingRunningCluster().reportingTo(before(Step.RESTORE, edit))))
        .hasMessageContaining("force-new-cluster");
    try (Recovery again = fromBackup().replacingRunningCluster()) {
      assertThatThrownBy(again::plan).hasMessageContaining("force-new-cluster");
    }
    awaitKeys("early", "late");
  }

  @Test
  void refusesPointWhoseSecretsNoKeyDecrypts() throws Exception {
    write(
        "/etc/systemd/system/kube-apiserver.service",
        "[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-servers=%s --encryption-provider-config=/etc/enc.yaml\n"
            .formatted(host.client));
    write(
        "/etc/enc.yaml",
        "kind: EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{identity: {}}]}]");
    etcdctl("put", "/registry/secrets/shop/password", "k8s:enc:aescbc:v1:gone:" + "x".repeat(32));
    Path snapshot = folder.resolve("encrypted.db");
    etcdctl("snapshot", "save", snapshot.toString());

    assertThatThrownBy(
            () ->
                run(
                    Recovery.from(RecoverySource.snapshot(SnapshotArchive.at(snapshot)))
                        .on(machine)
                        .replacingRunningCluster()))
        .hasMessageContaining("they need the aescbc key gone, which /etc/enc.yaml lacks");

    awaitKeys("/registry/secrets/shop/password", "early", "late");
  }

  @Test
  void replacesFilesWhenResumedWithThatOption() throws Exception {
    try (Repository repository = openBackup()) {
      repository
          .fileSets()
          .add(
              "host",
              new FileSet(Instant.now().minusSeconds(3600), List.of(kept("/etc/token", "then"))));
    }
    write("/etc/token", "now");
    breakOffBefore(Step.FINISH);
    String process = Files.readString(machine.resolve("/pid"));
    try (Recovery plain = fromBackup()) {
      assertThat(plain.plan().hosts().get(0).remaining()).isEqualTo(Remaining.START);
    }

    try (Recovery resumed = fromBackup().replacingFiles()) {
      assertThat(resumed.plan().hosts().get(0).files().replaced()).containsExactly("/etc/token");
      resumed.run();
    }

    assertThat(machine.resolve("/etc/token")).hasContent("then");
    assertThat(Files.readString(machine.resolve("/pid"))).isNotEqualTo(process);
    undo();
    assertThat(machine.resolve("/etc/token")).hasContent("now");
    awaitKeys("early", "late");
  }

  @Test
  @Tag("ci")
  void theSurvivorIsItsOwnSource() throws Exception {
    systemctl("stop");
    run(Recovery.from(RecoverySource.survivor()).on(machine));
    awaitKeys("early", "late");
  }

  @Test
  @Tag("ci")
  void withAuthenticationTheProofNeedsALogin() throws Exception {
    etcdctl("user", "add", "root:secret");
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("auth", "enable");
    systemctl("stop");
    assertThat(
            run(Recovery.from(RecoverySource.survivor()).on(machine))
                .get(0)
                .proof()
                .orElseThrow()
                .remark())
        .contains("login");

    undo();
    systemctl("stop");
    MemberLogin root =
        new MemberLogin(Optional.of("root"), "secret", Optional.empty(), Optional.empty());
    assertThat(
            run(Recovery.from(RecoverySource.survivor()).on(machine).withLogin(root))
                .get(0)
                .proof()
                .flatMap(HashProof::hash))
        .isPresent();
  }

  @Test
  @Tag("ci")
  void provesWithSavedLoginOfMachineOrSaysWhereRefusedOneCameFrom() throws Exception {
    etcdctl("user", "add", "root:secret");
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("auth", "enable");
    Path password = Files.createDirectories(machine.resolve("/etc/lodestone")).resolve("password");
    Files.writeString(
        machine.resolve(AgentUnit.SETTINGS),
        "clusters: {a: {source: {user: root, password-file: /etc/lodestone/password}, schedules: broken}}");
    Files.writeString(password, "outdated\n");
    systemctl("stop");
    assertThat(
            run(Recovery.from(RecoverySource.survivor()).on(machine))
                .get(0)
                .proof()
                .orElseThrow()
                .remark())
        .contains(
            "root came from /etc/lodestone/agent.yaml:1, and the password from /etc/lodestone/password")
        .doesNotContain("outdated");

    undo();
    systemctl("stop");
    Files.writeString(password, "secret\n");
    MemberLogin wrong =
        new MemberLogin(Optional.of("root"), "mistyped", Optional.empty(), Optional.empty());
    assertThat(
            run(Recovery.from(RecoverySource.survivor()).on(machine).withLogin(wrong))
                .get(0)
                .proof()
                .flatMap(HashProof::hash))
        .isPresent();
  }

  @Test
  void warnsInPlanIfNoLoginCanProveResult() throws Exception {
    systemctl("stop");
    assertThat(loginWarnings(fromBackup())).isEmpty();
    systemctl("start");
    awaitKeys("early", "late");
    backUpWithAuthentication();
    systemctl("stop");
    MemberLogin root =
        new MemberLogin(Optional.of("root"), "secret", Optional.empty(), Optional.empty());

    assertThat(loginWarnings(fromBackup())).singleElement().asString().contains("cannot be proved");
    assertThat(loginWarnings(Recovery.from(RecoverySource.survivor()).on(machine))).hasSize(1);
    assertThat(loginWarnings(fromBackup().withLogin(root))).isEmpty();
  }

  private static List<String> loginWarnings(Recovery recovery) throws Exception {
    List<String> warnings = new ArrayList<>();
    try (recovery) {
      recovery
          .reportingTo(
              new RecoveryListener() {
                @Override
                public void warning(String text) {
                  warnings.add(text);
                }
              })
          .plan();
    }
    return warnings.stream().filter(text -> text.contains("login")).toList();
  }

  @Test
  void refusesTokenOfOldClusterAtOnce() throws Exception {
    backUpWithAuthentication();
    String endpoint = "127.0.0.1:" + host.ports.get(0);
    for (int write = 0; write < 20; write++) {
      etcdctl("--user=root:secret", "put", "lost", "3");
    }
    OldToken token = OldToken.from(endpoint, "root", "secret");
    systemctl("stop");

    run(fromBackup());

    token.assertRefusedAt(endpoint);
  }

  @Test
  void keepsLowRaftIndexInPlanOfEarlierRelease() throws Exception {
    backUpWithAuthentication();
    systemctl("stop");
    try (Recovery recovery = fromBackup();
        Repository repository = openBackup()) {
      RecoveryPlan plan = recovery.plan().plan();
      RecoveryPlan earlier =
          new RecoveryPlan(
              plan.madeAt(), plan.askedAs(), plan.point(), plan.newRevision(), plan.members());
      assertThat(earlier.cluster().clusterId()).isNotEqualTo(plan.cluster().clusterId());
      assertThat(new RecoveryRecords(repository).propose(1, earlier)).isTrue();
    }

    run(fromBackup());

    assertThat(OldToken.from("127.0.0.1:" + host.ports.get(0), "root", "secret").text())
        .matches(".*\\.\\d{1,3}");
  }

  private void backUpWithAuthentication() throws Exception {
    etcdctl("user", "add", "root:secret");
    etcdctl("user", "grant-role", "root", "root");
    etcdctl("auth", "enable");
    String file = folder.resolve("authenticated.db").toString();
    etcdctl("--user=root:secret", "snapshot", "save", file);
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(file)).into(repository);
    }
  }

  @Test
  @Tag("ci")
  void aBareMachineGetsTheFilesOfThatMoment() throws Exception {
    String settings = Files.readString(machine.resolve(SETTINGS));
    try (Repository repository = openBackup()) {
      repository
          .fileSets()
          .add(
              "host",
              new FileSet(
                  Instant.now().minusSeconds(3600),
                  List.of(
                      kept(SETTINGS, settings),
                      kept("/etc/token", "then"),
                      kept("/etc/own", "old"))));
      repository
          .fileSets()
          .add(
              "host",
              new FileSet(Instant.now().plusSeconds(3600), List.of(kept("/etc/token", "later"))));
    }
    systemctl("stop");
    for (String lost : List.of("/etc/etcd", "/var", "/wal")) {
      DurableFiles.deleteTree(machine.resolve(lost));
    }
    write("/etc/own", "new");

    try (Recovery recovery = fromBackup()) {
      assertThat(recovery.plan().hosts().get(0).files().missing())
          .containsExactly(SETTINGS, "/etc/token");
      assertThat(machine.resolve(SETTINGS)).doesNotExist();
      recovery.run();
    }
    awaitKeys("early");
    assertThat(machine.resolve("/etc/token")).hasContent("then");
    assertThat(machine.resolve("/etc/own")).hasContent("new");
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(machine.resolve("/etc/token"))))
        .isEqualTo("rw-r-----");
  }

  @ParameterizedTest
  @ValueSource(strings = {"enabled", "disabled"})
  void enablesUnitAndUndoesOnlyThat(String before) throws Exception {
    systemctl("stop");
    write("/unit-state", before);
    for (String lost : List.of("/var", "/wal")) {
      DurableFiles.deleteTree(machine.resolve(lost));
    }

    run(fromBackup());
    assertThat(machine.resolve("/unit-state")).hasContent("enabled");

    undo();
    assertThat(machine.resolve("/unit-state")).hasContent(before);
  }

  @Test
  void keepsOldLogInsideWalDirectoryWhenEtcdStartsMidSwap() throws Exception {
    systemctl("stop");
    String aside = DataSwap.PREFIX + "test";
    // A folder that exists inside is used, as it always is in a mount point.
    Path inside = Files.createDirectory(machine.resolve("/wal/" + aside));
    List<DataSwap> swaps =
        DataSwap.of(machine, new InstallationFinder(machine).find(Optional.empty()), aside);
    for (DataSwap swap : swaps) {
      swap.setOldAside();
    }
    assertThat(
            MemberDataCheck.full(swaps.get(0).directory(), swaps.get(1).directory()).needsRepair())
        .isTrue();

    systemctl("start");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> machine.run("systemctl", "is-active").exitCode() != 0);

    assertThat(inside.resolve("old")).isDirectoryContaining("glob:**.wal");
    for (DataSwap swap : swaps) {
      swap.bringOldBack();
    }
    assertThat(machine.resolve("/wal/" + MemberDataCheck.WAL_GUARD)).doesNotExist();
    systemctl("start");
    awaitKeys("early", "late");
  }

  private KeptFile kept(String path, String content) throws IOException {
    PosixFileAttributes own = Files.readAttributes(folder, PosixFileAttributes.class);
    String encoded = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
    return new KeptFile(
        path, own.owner().getName(), own.group().getName(), 0640, Optional.of(encoded));
  }

  @Test
  void movesNoDataThatAnotherProcessHasOpen() throws Exception {
    Path database = machine.resolve("/var/lib/etcd/member/snap/db");
    Process holder = new ProcessBuilder("sleep", "120").redirectInput(database.toFile()).start();
    try {
      assertThatThrownBy(() -> run(fromBackup().replacingRunningCluster()))
          .hasMessageContaining("process " + holder.pid());
      assertThat(Files.isSameFile(database, Path.of("/proc/" + holder.pid() + "/fd/0"))).isTrue();
      assertThat(StateDirectory.isChanging(machine)).isTrue();
    } finally {
      holder.destroyForcibly().waitFor();
    }
    run(fromBackup());
    awaitKeys("early");
    assertThat(StateDirectory.isChanging(machine)).isFalse();
  }

  private static RecoveryListener collecting(List<String> warnings) {
    return new RecoveryListener() {
      @Override
      public void warning(String text) {
        warnings.add(text);
      }
    };
  }

  private void stopWithDatabaseCommitted() throws IOException, InterruptedException {
    etcdctl("snapshot", "save", folder.resolve("later.db").toString());
    systemctl("stop");
  }

  @Test
  void reportsSurvivorAheadOfBackup() throws Exception {
    stopWithDatabaseCommitted();
    List<String> warnings = new ArrayList<>();
    try (Recovery recovery = fromBackup().reportingTo(collecting(warnings))) {
      assertThat(recovery.plan().plan().point().revision()).isEqualTo(2);
    }
    assertThat(warnings).contains("the member on host is 1 revision ahead of the backup");
  }

  private void assertRefusesToDrop(String writes, Recovery recovery) {
    assertThatThrownBy(() -> run(recovery))
        .isInstanceOf(HarmNotAcceptedException.class)
        .hasMessageContaining("would drop " + writes);
  }

  @Test
  @Tag("ci")
  void dropsWritesOfSurvivorOnlyForChosenPoint() throws Exception {
    stopWithDatabaseCommitted();

    assertRefusesToDrop("1 revision", withDefaults());
    assertRefusesToDrop("1 revision", withDefaults().replacingRunningCluster());
    assertThat(machine.list("/var/lib/etcd")).containsExactly("member");

    run(withDefaults().at(RecoveryTarget.of(2), "2"));
    awaitKeys("early");
  }

  @Test
  void refusesToDropWriteThatOnlyTheLogHas() throws Exception {
    systemctl("stop");
    // This is the database from before the last write, as after a kill before etcd's next commit.
    byte[] snapshot = Files.readAllBytes(folder.resolve("snapshot.db"));
    Files.write(
        machine.resolve("/var/lib/etcd/member/snap/db"),
        Arrays.copyOf(snapshot, snapshot.length - 32));

    assertRefusesToDrop("1 revision", withDefaults());
  }

  @Test
  void refusesToJoinPlanThatDropsOwnWrites() throws Exception {
    stopWithDatabaseCommitted();
    try (Recovery other = withDefaults();
        Repository repository = openBackup()) {
      assertThat(new RecoveryRecords(repository).propose(1, other.plan().plan())).isTrue();
    }

    try (Recovery joining = withDefaults()) {
      assertThat(joining.plan().origin()).isEqualTo(Origin.JOINED);
      assertThatThrownBy(joining::run).isInstanceOf(HarmNotAcceptedException.class);
    }
  }

  @Test
  void keepsRoleThatIsAddedAfterThePlan() throws Exception {
    appendBase();
    systemctl("stop");
    Event briefReturn =
        () -> {
          systemctl("start");
          awaitKeys("early", "late");
          etcdctl("role", "add", "added");
          stopWithDatabaseCommitted();
        };

    assertRefusesToDrop(
        "changes of users", withDefaults().reportingTo(before(Step.RESTORE, briefReturn)));

    systemctl("start");
    awaitKeys("early", "late");
    assertThat(etcdctl("role", "list")).contains("added");
  }

  @Test
  void recountsLossOfJoinedPlanAndIgnoresOutdatedOne() throws Exception {
    stopWithDatabaseCommitted();
    RecoveryPlan plan;
    try (Recovery recovery = fromBackup()) {
      plan = recovery.plan().plan();
    }
    try (Repository repository = openBackup()) {
      SnapshotImport.of(List.of(folder.resolve("later.db").toString())).into(repository);
      assertThat(new RecoveryRecords(repository).propose(1, plan)).isTrue();
      try (Recovery recovery = fromBackup()) {
        assertThat(recovery.plan().origin()).isEqualTo(Origin.JOINED);
        assertThat(recovery.currentPoint().lostRevisions()).isEqualTo(1);
      }
      RecoveryPlan outdated =
          new RecoveryPlan(
              plan.madeAt().minus(Duration.ofHours(1)),
              "",
              plan.point(),
              plan.newRevision(),
              plan.members());
      assertThat(new RecoveryRecords(repository).propose(2, outdated)).isTrue();
    }
    run(fromBackup());
    awaitKeys("early", "late");
  }

  @Test
  void joinsPlanWithoutRolesThatWereBackedUpAfterIt() throws Exception {
    appendBase();
    try (Recovery first = fromBackup().replacingRunningCluster();
        Repository repository = openBackup()) {
      assertThat(new RecoveryRecords(repository).propose(1, first.plan().plan())).isTrue();
    }
    etcdctl("role", "add", "added");
    appendBase();

    run(fromBackup().replacingRunningCluster());
    assertThat(etcdctl("role", "list")).doesNotContain("added");

    run(fromBackup().at(RecoveryTarget.of(3), "3").replacingRunningCluster());
    assertThat(etcdctl("role", "list")).as("after a new plan").contains("added");
  }

  /** An import would skip a snapshot whose revision the backup has. */
  private void appendBase() throws Exception {
    Path snapshot = folder.resolve("base.db");
    etcdctl("snapshot", "save", snapshot.toString());
    try (Repository repository = openBackup();
        RevisionStream base = new SnapshotFileSource(snapshot).openAtBase(Reason.AUTH_CHANGED);
        RepositoryWriter writer =
            Writers.open(
                repository,
                repository.lineages().get(0).clusterId(),
                WriterIdentity.here("test"),
                TakeoverTimeout.FORCED,
                WriterSettings.DEFAULT)) {
      for (StreamItem item = base.next(); !(item instanceof StreamItem.End); item = base.next()) {
        writer.accept(item);
      }
      long unused = writer.commit();
    }
  }

  @Test
  void refusesStalledMemberThatMayStillHaveQuorum() throws Exception {
    String pid = Files.readString(machine.resolve("/pid")).strip();
    ProgramRunner.run(List.of("sh", "-c", "kill -STOP " + pid));
    assertThatThrownBy(() -> run(fromBackup())).hasMessageContaining("may still have a quorum");
    ProgramRunner.run(List.of("sh", "-c", "kill -CONT " + pid));
    awaitKeys("early", "late");
  }

  @Test
  void waitsForSlowMemberToReportItsQuorum() throws Exception {
    try (FlakyTcpProxy slow = FlakyTcpProxy.to("127.0.0.1:" + host.ports.get(0))) {
      slow.setRoundTrip(Duration.ofMillis(2500));
      write(
          SETTINGS,
          Files.readString(machine.resolve(SETTINGS))
              .replace(host.client, "http://" + slow.endpoint()));
      assertThatThrownBy(() -> run(fromBackup())).hasMessageContaining("still has a quorum");
    }
  }

  @Test
  void restoresNewestAgentSettingsWithGivenKeyset() throws Exception {
    String newest = "clusters: {a: {repository: {keyset: /etc/lodestone/a.json}}}";
    try (Repository repository = openBackup()) {
      repository
          .fileSets()
          .add(
              "host",
              new FileSet(
                  Instant.now().minusSeconds(3600), List.of(kept(AgentUnit.SETTINGS, "outdated"))));
      repository
          .fileSets()
          .add(
              "host",
              new FileSet(
                  Instant.now().plusSeconds(3600),
                  List.of(
                      kept(AgentUnit.SETTINGS, newest), kept("/etc/lodestone/secret", "revoked"))));
    }
    write("/etc/lodestone/secret", "rotated");
    systemctl("stop");
    try (Recovery copy = fromBackup().withoutAgents()) {
      assertThat(copy.plan().hosts().get(0).files().missing()).isEmpty();
    }

    List<String> warnings = new ArrayList<>();
    run(
        fromBackup()
            .replacingFiles()
            .withAgentKeyset(Files.writeString(folder.resolve("keyset"), KEYSET.toJson()))
            .reportingTo(collecting(warnings)));

    assertThat(machine.resolve(AgentUnit.SETTINGS)).hasContent(newest);
    assertThat(machine.resolve("/etc/lodestone/a.json")).hasContent(KEYSET.toJson());
    assertThat(machine.resolve("/etc/lodestone/secret")).hasContent("rotated");
    assertThat(warnings)
        .as("this machine has no systemd")
        .anyMatch(text -> text.startsWith("cannot start the backup agent"));
  }

  @Test
  @Tag("ci")
  void installsKeysetOnlyForRecoveredClusterAndNamesTheOther() throws Exception {
    String settings =
        """
        clusters:
          other: {repository: {keyset: /etc/lodestone/other.json}}
          own: {repository: {keyset: /etc/lodestone/own.json}}
        """;
    try (Repository repository = openBackup();
        EtcdConnection cluster = EtcdConnection.open(ClientOptions.of(host.client))) {
      repository
          .fileSets()
          .add("host", new FileSet(Instant.now(), List.of(kept(AgentUnit.SETTINGS, settings))));
      new Ownership(
              repository,
              ConfiguredCluster.here(Optional.of("own"), List.of(host.client)),
              cluster::range)
          .record(repository.lineages().get(0));
    }
    systemctl("stop");

    List<String> warnings = new ArrayList<>();
    run(
        fromBackup()
            .withAgentKeyset(Files.writeString(folder.resolve("keyset"), KEYSET.toJson()))
            .reportingTo(collecting(warnings)));

    assertThat(machine.resolve("/etc/lodestone/own.json")).hasContent(KEYSET.toJson());
    assertThat(machine.resolve("/etc/lodestone/other.json")).doesNotExist();
    assertThat(warnings)
        .filteredOn(text -> text.contains("cannot back up"))
        .as("the plan's warning, and the shortfall at the end")
        .hasSize(2)
        .allSatisfy(
            text -> assertThat(text).contains("cluster other", "/etc/lodestone/other.json"));
  }

  @Test
  void advisesReplacingClusterThatRestartedEmpty() throws Exception {
    systemctl("stop");
    DurableFiles.deleteTree(machine.resolve("/var/lib/etcd"));
    DurableFiles.deleteTree(machine.resolve("/wal"));
    systemctl("start");
    awaitKeys();
    assertThatThrownBy(() -> run(fromBackup()))
        .isInstanceOfSatisfying(
            LodestoneException.class,
            refusal ->
                assertThat(refusal.remedies()).containsExactly(RecoveryRemedy.REPLACE_RUNNING));
  }

  @Test
  void recoversAgainIfDataAreLostRightAfterRecovery() throws Exception {
    run(fromBackup().replacingRunningCluster());
    systemctl("stop");
    try (Recovery repeated = fromBackup()) {
      assertThat(repeated.plan().origin()).isEqualTo(Origin.FINISHED);
    }
    DurableFiles.deleteTree(machine.resolve("/var/lib/etcd/member"));
    run(fromBackup());
    awaitKeys("early");
  }
}
