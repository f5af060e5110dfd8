package io.lodestone.restore.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.journal.Checkpoint;
import io.lodestone.repository.journal.Journal;
import io.lodestone.repository.journal.JournalFolder;
import io.lodestone.repository.journal.JournalLocation;
import io.lodestone.repository.journal.PendingItems;
import io.lodestone.repository.keys.Keyset;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.archive.SnapshotImport;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.repair.RepairListener;
import io.lodestone.restore.repair.StartupRepair;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.files.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repairs and recovers a member of stock etcd whose machine has an outage journal. */
@Tag("slow")
final class OutageJournalsTest implements RepairListener {
  private static final Keyset KEYSET = Keyset.generate();
  private static final String DEFAULT = "/var/tmp/lodestone-journal.0123456789abcdef";

  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();
  private ScriptedMachine host;
  private Repository repository;
  private Lineage lineage;

  @Override
  public void warning(String text) {
    warnings.add(text);
  }

  /** Serves a recovery on the machine in a folder, as the command behind ssh does. */
  public static void main(String[] arguments) throws Exception {
    Machine machine = new Machine(Path.of(arguments[0]), "host", Optional.empty());
    try (LocalHost local = LocalHost.open(machine, new SystemEnvironment(Optional.empty()))) {
      RecoveryHost.PROTOCOL.serve(
          local,
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
          new OutputStreamWriter(System.out, StandardCharsets.UTF_8));
    }
  }

  @BeforeEach
  void backUp() throws Exception {
    host = new ScriptedMachine(folder.resolve("root"), "host", "m1");
    host.install(List.of(host));
    start();
    host.etcdctl("put", "early", "1");
    host.etcdctl("snapshot", "save", folder.resolve("snapshot.db").toString());
    repository = Repository.openOrCreate(store(), KEYSET);
    SnapshotImport.of(List.of(folder.resolve("snapshot.db").toString())).into(repository);
    lineage = repository.lineages().get(0);
  }

  @AfterEach
  void stop() throws Exception {
    host.systemctl("stop");
    repository.close();
  }

  private void start() throws Exception {
    host.systemctl("start");
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreException(IOException.class)
        .untilAsserted(() -> host.etcdctl("get", "none"));
  }

  private void loseData() throws Exception {
    host.systemctl("stop");
    DurableFiles.deleteTree(host.machine.resolve("/var/lib/etcd"));
    DurableFiles.deleteTree(host.machine.resolve("/wal"));
  }

  private ObjectStore store() {
    return ObjectStores.open(folder.resolve("backup").toString());
  }

  private RecoverySource backup() {
    return RecoverySource.repository(folder.resolve("backup").toString(), KEYSET, Optional.empty());
  }

  private Recovery recovery() {
    return Recovery.from(backup()).on(host.machine).spoolingIn(folder).reportingTo(this);
  }

  private void repair(StartupRepair.Access access) throws Exception {
    StartupRepair.ofUnit(host.machine, Optional.empty()).run(access, this);
    start();
  }

  private ResumePosition.End logEnd() throws IOException {
    return ResumePosition.last(repository.log(lineage)).orElseThrow().end().orElseThrow();
  }

  /** Writes a journal with these keys, followed by a lease without keys. */
  private void journal(String path, ResumePosition.End after, int keys, int valueBytes)
      throws IOException {
    PendingItems items = new PendingItems();
    Random random = new Random(1);
    long last = after.revision() + keys;
    for (long revision = after.revision() + 1; revision <= last; revision++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      KeyValue row =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("late" + revision))
              .setValue(ByteString.copyFrom(value))
              .setCreateRevision(revision)
              .setModRevision(revision)
              .setVersion(1)
              .build();
      items.add(new RevisionRecord(new Revision(revision, 0), false, row.toByteString()));
      items.add(new Complete(revision, after.at().plusMillis(revision)));
    }
    items.add(new LeaseState(new LeaseId(7), 600, 0));
    items.add(new Complete(last, after.at().plusMillis(last + 1)));
    JournalFolder place = new JournalFolder(host.machine.resolve(path), KEYSET, 1 << 30);
    try (Journal journal =
        Journal.create(place, lineage, Checkpoint.after(List.of(), after, Optional.empty()), 0)) {
      journal.append(items);
    }
  }

  private long lateKeys() throws Exception {
    return host.etcdctl("get", "late", "--prefix", "--keys-only")
        .lines()
        .filter(line -> !line.isEmpty())
        .count();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void repairRestoresKeysAndLeasesOfJournal(int keys) throws Exception {
    journal(DEFAULT, logEnd(), keys, 10);
    host.write(DEFAULT + "/000000001.journal", "torn");
    loseData();

    repair(this::backup);

    assertThat(lateKeys()).isEqualTo(keys);
    assertThat(host.etcdctl("lease", "list")).contains("found 1 leases");
    assertThat(host.machine.list(DEFAULT)).contains("000000000.journal", "000000001.journal");
  }

  private RecoverySource readOnlyBackup() {
    ObjectStore writable = store();
    ObjectStore readOnly =
        Reflection.newProxy(
            ObjectStore.class,
            (proxy, method, arguments) -> {
              if (method.getName().matches("create.*|overwrite")) {
                throw new IOException("read-only");
              }
              try {
                return method.invoke(writable, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
    var location =
        new RepositoryRecoverySource.Location(
            folder.resolve("backup").toString(), Optional.empty(), KEYSET, Optional.empty());
    return new RepositoryRecoverySource(
        location, () -> readOnly, Optional.empty(), Clock.systemUTC());
  }

  @Test
  void repairRefusesWhileRepositoryRejectsJournal() throws Exception {
    journal(DEFAULT, logEnd(), 5, 10);
    loseData();

    assertThatThrownBy(() -> repair(this::readOnlyBackup))
        .hasMessageContainingAll("outage journal", "up to revision 7", "read-only");
    assertThat(host.machine.resolve("/var/lib/etcd/member")).doesNotExist();
  }

  @Test
  void repairSkipsJournalOfAnotherHistory() throws Exception {
    ResumePosition.End end = logEnd();
    journal(
        DEFAULT,
        new ResumePosition.End(
            end.revision(), end.at().minusSeconds(9), end.compaction(), Map.of()),
        5,
        10);
    loseData();

    repair(this::backup);

    assertThat(lateKeys()).isZero();
    assertThat(warnings).anyMatch(text -> text.contains("another history"));
  }

  @Test
  void usesJournalInSharedDirectoryOnlyIfAgentOwnsIt() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")));
    journal(DEFAULT, logEnd(), 5, 10);
    Files.setPosixFilePermissions(
        host.machine.resolve("/var/tmp"), PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.setOwner(
        host.machine.resolve(DEFAULT),
        folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    loseData();
    assertThat(plannedRevision(recovery())).isEqualTo(2);
    assertThat(warnings).anyMatch(text -> text.contains("belongs to nobody"));

    new JournalLocation(DEFAULT, "nobody")
        .record(new RepositorySource(repository, lineage).notes());

    assertThat(plannedRevision(recovery())).isEqualTo(7);
  }

  private static long plannedRevision(Recovery recovery) throws Exception {
    try (recovery) {
      recovery.storeOutageJournals();
      return recovery.plan().plan().point().revision();
    }
  }

  @Test
  void storesNothingForHealthyCluster() throws Exception {
    journal(DEFAULT, logEnd(), 5, 10);

    assertThatThrownBy(() -> plannedRevision(recovery())).hasMessageContaining("quorum");
    assertThat(logEnd().revision()).isEqualTo(2);
  }

  private Map<Path, FileTime> backupFiles() throws IOException {
    Map<Path, FileTime> times = new HashMap<>();
    try (Stream<Path> files = Files.walk(folder.resolve("backup"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  @Test
  void storesJournalInRunAndNotInPlan() throws Exception {
    journal(DEFAULT, logEnd(), 5, 10);
    // The journal has all the writes of this survivor, so none are lost.
    host.etcdctl("put", "late3", "1");
    host.etcdctl("snapshot", "save", folder.resolve("committed.db").toString());
    host.systemctl("stop");
    Map<Path, FileTime> before = backupFiles();

    try (Recovery recovery = recovery()) {
      assertThat(recovery.moments()).isNotEmpty();
      RecoveryOverview unused = recovery.plan();
      assertThat(backupFiles()).isEqualTo(before);
      assertThat(warnings).anyMatch(text -> text.contains("up to revision 7"));

      recovery.run();
      assertThat(recovery.plan().plan().point().revision()).isEqualTo(7);
    }
    assertThat(lateKeys()).isEqualTo(5);
  }

  @Test
  void recoveryRefusesWhileRepositoryRejectsJournal() throws Exception {
    journal(DEFAULT, logEnd(), 5, 10);
    loseData();

    try (Recovery recovery = Recovery.from(readOnlyBackup()).on(host.machine).spoolingIn(folder)) {
      assertThatThrownBy(recovery::run)
          .isInstanceOf(HarmNotAcceptedException.class)
          .hasMessageContainingAll("outage journal", "up to revision 7", "read-only");
    }
    assertThat(host.machine.resolve("/var/lib/etcd/member")).doesNotExist();
  }

  @Test
  void recoversJournalAtRecordedLocationOfAnotherMachine() throws Exception {
    String path = "/srv/spool/lodestone-journal.0123456789abcdef";
    new JournalLocation(path, "agent").record(new RepositorySource(repository, lineage).notes());
    journal(path, logEnd(), 10, 1 << 20);
    assertThat(host.machine.list(path)).contains("000000001.journal");
    loseData();
    List<String> serve =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            host.machine.root().toString());

    try (Recovery recovery = recovery().onHosts(Map.of("host", serve))) {
      recovery.run();
    }

    assertThat(lateKeys()).isEqualTo(10);
  }
}
