package io.lodestone.etcdfile.salvage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.etcdfile.member.LogEnd;
import io.lodestone.etcdfile.member.MemberDirectorySource;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.spill.SpillingMap;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.ProgramRunner;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Files of a real member, which was compacted halfway and killed. {@code -Dlodestone.salvage.seed}
 * and {@code -Dlodestone.salvage.damages} change the sweep.
 */
final class SalvageTest {
  private static final long SEED = Long.getLong("lodestone.salvage.seed", 1);
  private static final int DAMAGES = Integer.getInteger("lodestone.salvage.damages", 210);

  @TempDir static Path shared;
  private static final List<RevisionRecord> HISTORY = new ArrayList<>();
  private static Map<ByteString, KeyValue> served;
  private static long lastRevision;
  private static final Map<String, FileDamage.Original> ORIGINALS = new HashMap<>();

  @TempDir Path folder;

  private record Saved(
      SalvageReport report,
      Map<ByteString, KeyValue> keys,
      Map<ByteString, KeyDoubt.Kind> doubts) {}

  @BeforeAll
  static void runAMember() throws Exception {
    try (EtcdCluster etcd = plan(shared).start()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel(0));
      Random random = new Random(7);
      write(kv, random, 150);
      etcd.etcdctl("snapshot", "save", shared.resolve("older.db").toString());
      long compacted = write(kv, random, 60);
      kv.compact(CompactionRequest.newBuilder().setRevision(compacted).setPhysical(true).build());
      lastRevision = write(kv, random, 150);
      etcd.etcdctl("snapshot", "save", shared.resolve("newest.db").toString());
      served = served(kv);
      etcd.member(0).kill();
    }
    Path logAlone = Files.createDirectories(shared.resolve("log-alone/member/snap")).getParent();
    Files.createSymbolicLink(logAlone.resolve("wal"), shared.resolve("m1/member/wal"));
    HISTORY.addAll(rows(new MemberDirectorySource(logAlone.getParent(), LogEnd.LAST_ENTRY)));
  }

  private static EtcdCluster.Plan plan(Path in) {
    return EtcdCluster.of(EtcdRelease.of("3.5"), in)
        .flags("--heartbeat-interval=20", "--election-timeout=200");
  }

  /** Transactions of puts and deletes, some with values of several pages. */
  private static long write(KVGrpc.KVBlockingStub kv, Random random, int count) {
    long revision = 0;
    for (int i = 0; i < count; i++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int number : random.ints(0, 250).distinct().limit(1 + random.nextInt(3)).toArray()) {
        ByteString key = ByteString.copyFromUtf8("key/" + (1000 + number));
        byte[] value = new byte[random.nextInt(30) == 0 ? 9000 : 1 + random.nextInt(400)];
        random.nextBytes(value);
        if (random.nextInt(5) == 0) {
          txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
        } else {
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(key)
              .setValue(ByteString.copyFrom(value));
        }
      }
      revision = kv.txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }

  private static Map<ByteString, KeyValue> served(KVGrpc.KVBlockingStub kv) {
    KeyRange all = KeyRange.all();
    return kv
        .range(RangeRequest.newBuilder().setKey(all.start()).setRangeEnd(all.end()).build())
        .getKvsList()
        .stream()
        .collect(Collectors.toMap(KeyValue::getKey, key -> key));
  }

  private static List<RevisionRecord> rows(RevisionSource source) throws Exception {
    List<RevisionRecord> rows = new ArrayList<>();
    try (RevisionStream stream = source.openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        if (item instanceof RevisionRecord row) {
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private static Map<ByteString, RevisionRecord> liveRows(List<RevisionRecord> rows, long upTo) {
    Map<ByteString, RevisionRecord> live = new HashMap<>();
    rows.stream().filter(row -> row.main() <= upTo).forEach(row -> live.put(row.key(), row));
    live.values().removeIf(RevisionRecord::tombstone);
    return live;
  }

  private static Map<ByteString, KeyValue> state(List<RevisionRecord> rows, long revision) {
    return Map.copyOf(Maps.transformValues(liveRows(rows, revision), RevisionRecord::keyValue));
  }

  private static FileDamage damageOf(String file, long seed) throws IOException {
    if (!ORIGINALS.containsKey(file)) {
      ORIGINALS.put(file, new FileDamage.Original(shared.resolve(file)));
    }
    return new FileDamage(ORIGINALS.get(file), new Random(seed));
  }

  private Path written(FileDamage damage) throws IOException {
    return Files.write(folder.resolve("damaged.db"), damage.bytes());
  }

  private Saved salvage(Path... inputs) throws Exception {
    Path file = folder.resolve("saved.db");
    Files.deleteIfExists(file);
    Map<ByteString, KeyDoubt.Kind> doubts = new HashMap<>();
    try (Salvage salvage = Salvage.in(folder);
        SnapshotFileSink sink = new SnapshotFileSink(file, StoreImportOptions.EXACT)) {
      for (Path input : inputs) {
        if (Files.isDirectory(input)) {
          salvage.addMember(input);
        } else {
          salvage.addDatabase(input, input.toString());
        }
      }
      SalvageReport report = salvage.writeTo(sink, doubt -> doubts.put(doubt.key(), doubt.kind()));
      assertThat(sink.commit()).isEqualTo(report.revision());
      return new Saved(
          report, state(rows(SnapshotFileSource.verified(file)), Long.MAX_VALUE), doubts);
    }
  }

  private static void assertComplete(Saved saved, Map<ByteString, KeyValue> expected) {
    assertThat(saved.report().isComplete()).as("%s", saved.report()).isTrue();
    assertThat(saved.keys()).isEqualTo(expected);
  }

  @Test
  void aLogWithEveryWriteNeedsNoDatabase() {
    assertThat(state(HISTORY, lastRevision)).isEqualTo(served);
  }

  @Test
  void intactFilesGiveWhatEtcdServed() throws Exception {
    assertComplete(salvage(shared.resolve("m1")), served);
    assertComplete(salvage(shared.resolve("older.db"), shared.resolve("newest.db")), served);
  }

  @Test
  void theLogFillsEveryHole() throws Exception {
    for (long seed = 0; seed < 5; seed++) {
      FileDamage damage = damageOf("m1/member/snap/db", seed).atRandom();
      assertComplete(salvage(written(damage), shared.resolve("m1/member/wal")), served);
    }
  }

  @Test
  void twoDamagedCopiesFillEachOthersHoles() throws Exception {
    List<ByteString> keys = served.keySet().stream().sorted(SpillingMap.ORDER).toList();
    FileDamage one = damageOf("newest.db", 0).zeroPagesWith(keys.get(0).toStringUtf8());
    FileDamage other = damageOf("newest.db", 0).zeroPagesWith(keys.get(5).toStringUtf8());
    Saved alone = salvage(written(one));
    assertThat(alone.report().missing()).isNotEmpty();
    assertThat(alone.keys()).doesNotContainKey(keys.get(0));

    assertComplete(
        salvage(written(one), Files.write(folder.resolve("other"), other.bytes())), served);
  }

  @Test
  void aFreedPageGivesBackAValueThatTheTreeHasLost() throws Exception {
    byte[] random = new byte[1500];
    new Random(1).nextBytes(random);
    ByteString value = ByteString.copyFrom(random);
    Path file = folder.resolve("one-key.db");
    Map<ByteString, KeyValue> keys;
    try (EtcdCluster etcd = plan(folder).start()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel(0));
      kv.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setValue(value).build());
      etcd.etcdctl("snapshot", "save", file.toString());
      keys = served(kv);
    }
    FileDamage damage =
        new FileDamage(new FileDamage.Original(file), new Random(0)).zeroSectorIn(value);
    assertThat(salvage(written(damage)).doubts()).containsValue(KeyDoubt.Kind.VALUE_LOST);

    assertComplete(salvage(written(damage.addFreedPageWith(value))), keys);
  }

  @Test
  void theLogOfARestoredClusterContinuesASnapshotAndNeverAnEmptyStore() throws Exception {
    EtcdCluster.Plan plan = plan(folder).flags("--backend-batch-interval=1h");
    ProgramRunner.run(
        List.of(
            EtcdRelease.of("3.5").snapshotTool().toString(),
            "snapshot",
            "restore",
            shared.resolve("newest.db").toString(),
            "--name=m1",
            "--data-dir=" + plan.dataDir("m1"),
            "--initial-cluster=m1=" + plan.peerUrls().get("m1"),
            "--initial-advertise-peer-urls=" + plan.peerUrls().get("m1")));
    Map<ByteString, KeyValue> last;
    try (EtcdCluster etcd = plan.start()) {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(etcd.channel(0));
      write(kv, new Random(1), 10);
      etcd.etcdctl("snapshot", "save", folder.resolve("between.db").toString());
      write(kv, new Random(2), 30);
      etcd.etcdctl("put", "only-in-the-log", "x");
      last = served(kv);
      etcd.member(0).kill();
    }
    assertComplete(salvage(plan.dataDir("m1")), last);

    Files.delete(plan.dataDir("m1").resolve("member/snap/db"));
    assertComplete(salvage(plan.dataDir("m1"), folder.resolve("between.db")), last);
    assertThatThrownBy(() -> salvage(plan.dataDir("m1")))
        .hasMessageContaining("nothing can be salvaged");
    assertThatThrownBy(() -> rows(new MemberDirectorySource(plan.dataDir("m1"))))
        .hasMessageContaining("db does not exist");
  }

  private Path snapshotWithChangedByteIn(ByteString part) throws IOException {
    String bytes = Files.readString(shared.resolve("newest.db"), StandardCharsets.ISO_8859_1);
    String old = part.toString(StandardCharsets.ISO_8859_1);
    String changed = bytes.replace(old, (char) (old.charAt(0) ^ 1) + old.substring(1));
    return Files.writeString(folder.resolve("changed.db"), changed, StandardCharsets.ISO_8859_1);
  }

  @Test
  void doubtsChangedSnapshotUnlessIntactInputConfirmsIt() throws Exception {
    KeyValue row =
        served.values().stream()
            .max(Comparator.comparing(one -> one.getValue().size()))
            .orElseThrow();
    Path changed = snapshotWithChangedByteIn(row.getValue());

    Saved twice = salvage(changed, changed);

    assertThat(twice.report().isComplete()).isFalse();
    assertThat(twice.report().warnings()).anyMatch(text -> text.contains("SHA-256"));
    assertThat(twice.keys()).hasSameSizeAs(served);
    assertThat(twice.doubts()).containsEntry(row.getKey(), KeyDoubt.Kind.MAY_BE_ALTERED);
    assertComplete(salvage(changed, shared.resolve("newest.db")), served);
    assertComplete(
        salvage(snapshotWithChangedByteIn(row.getKey()), shared.resolve("newest.db")), served);
  }

  /** Copies the log, with one sector filled with {@code filler}. */
  private Path memberWithBadSector(String name, int sector, int filler) throws IOException {
    String file = "member/wal/0000000000000000-0000000000000000.wal";
    Path member = folder.resolve(name);
    Files.createDirectories(member.resolve(file).getParent());
    try (InputStream in = Files.newInputStream(shared.resolve("m1").resolve(file));
        RandomAccessFile copy = new RandomAccessFile(member.resolve(file).toFile(), "rw")) {
      byte[] bytes = in.readNBytes(1 << 20);
      Arrays.fill(bytes, sector * 512, (sector + 1) * 512, (byte) filler);
      copy.write(bytes);
      copy.setLength(64_000_000);
    }
    return member;
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "9, 0", "30, 255"})
  void replaysLogAfterBadSectorThatDatabaseCovers(int sector, int filler) throws Exception {
    Path member = memberWithBadSector("member", sector, filler);
    Files.copy(
        shared.resolve("older.db"),
        Files.createDirectory(member.resolve("member/snap")).resolve("db"));

    Saved saved = salvage(member);

    assertComplete(saved, served);
    assertThat(saved.report().warnings()).anyMatch(text -> text.contains("is damaged"));
  }

  @Test
  void bridgesBadSectorOnlyWithAnotherLog() throws Exception {
    Path early = memberWithBadSector("early", 30, 0);

    Saved alone = salvage(early);

    assertThat(alone.report().endKnown()).isFalse();
    assertThat(alone.keys()).isEqualTo(state(HISTORY, alone.report().revision()));
    assertComplete(salvage(early, memberWithBadSector("late", 200, 0)), served);
  }

  @Test
  void filesOfAnotherClusterAreRefused() throws Exception {
    try (EtcdCluster etcd = plan(folder).start()) {
      etcd.etcdctl("put", "foreign", "x");
      etcd.etcdctl("snapshot", "save", folder.resolve("foreign.db").toString());
    }
    assertThatThrownBy(() -> salvage(shared.resolve("older.db"), folder.resolve("foreign.db")))
        .hasMessageContaining("different histories");
  }

  @Test
  void garbageEndsWithAMessage() throws Exception {
    byte[] garbage = new byte[1 << 20];
    new Random(1).nextBytes(garbage);
    for (byte[] bytes : List.of(garbage, new byte[0], new byte[1 << 16])) {
      Path file = Files.write(folder.resolve("garbage"), bytes);
      assertThatThrownBy(() -> salvage(file)).isInstanceOf(CorruptDataException.class);
    }
  }

  @Test
  @Tag("slow")
  void noDamageInventsAKeyOrHidesAStaleOne() throws Exception {
    int incomplete = 0;
    for (long seed = SEED; seed < SEED + DAMAGES; seed++) {
      FileDamage damage =
          damageOf(seed % 2 == 0 ? "newest.db" : "m1/member/snap/db", seed).atRandom();
      List<Path> inputs = new ArrayList<>(List.of(written(damage)));
      if (seed % 3 == 0) {
        inputs.add(shared.resolve("older.db"));
      } else if (seed % 7 == 0) {
        inputs.add(damagedLog(new Random(seed)));
      }
      List<RevisionRecord> intact =
          liveRows(HISTORY, lastRevision).values().stream().filter(damage::hasIntact).toList();
      String what = "seed " + seed + ": " + damage;
      try {
        Saved saved = salvage(inputs.toArray(Path[]::new));
        assertHonest(saved, intact, what);
        incomplete += saved.report().isComplete() ? 0 : 1;
      } catch (CorruptDataException e) {
        assertThat(intact).as(what).isEmpty();
      }
    }
    assertThat(incomplete).isBetween(DAMAGES / 4, DAMAGES - 1);
  }

  /** A copy of the log with a page of zeros, or cut. */
  private Path damagedLog(Random random) throws IOException {
    String name = "0000000000000000-0000000000000000.wal";
    Path log = Files.createDirectories(folder.resolve("wal"));
    try (InputStream in = Files.newInputStream(shared.resolve("m1/member/wal").resolve(name));
        RandomAccessFile copy = new RandomAccessFile(log.resolve(name).toFile(), "rw")) {
      copy.setLength(0);
      copy.write(in.readNBytes(1 << 20));
      int at = random.nextInt(50) * FileDamage.PAGE;
      copy.seek(at);
      copy.write(new byte[FileDamage.PAGE]);
      copy.setLength(random.nextBoolean() ? at : 64_000_000);
    }
    return log;
  }

  private static void assertHonest(Saved saved, List<RevisionRecord> intact, String what) {
    SalvageReport report = saved.report();
    assertThat(report.revision() == lastRevision || !report.endKnown()).as(what).isTrue();
    Set<KeyValue> written =
        HISTORY.stream().map(RevisionRecord::keyValue).collect(Collectors.toSet());
    Map<ByteString, KeyValue> truth = state(HISTORY, report.revision());
    for (KeyValue key : saved.keys().values()) {
      String name = what + ": " + key.getKey().toStringUtf8();
      assertThat(written.contains(key)).as("%s was written", name).isTrue();
      if (!key.equals(truth.get(key.getKey()))) {
        assertThat(saved.doubts().get(key.getKey())).as(name).isEqualTo(KeyDoubt.Kind.MAY_BE_STALE);
      }
    }
    for (KeyValue key : truth.values()) {
      long revision = key.getModRevision();
      assertThat(
              saved.keys().containsKey(key.getKey())
                  || saved.doubts().containsKey(key.getKey())
                  || report.missing().stream()
                      .anyMatch(it -> it.first() <= revision && revision <= it.last()))
          .as("%s: the loss of %s is reported", what, key.getKey().toStringUtf8())
          .isTrue();
    }
    for (RevisionRecord row : intact) {
      assertThat(row.keyValue().equals(saved.keys().get(row.key())))
          .as("%s: %s is on an intact page", what, row.revision())
          .isTrue();
    }
  }
}
