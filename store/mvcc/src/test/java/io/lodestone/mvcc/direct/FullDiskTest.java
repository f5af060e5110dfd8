package io.lodestone.mvcc.direct;

import static io.lodestone.mvcc.Requests.bytes;
import static io.lodestone.mvcc.Requests.compact;
import static io.lodestone.mvcc.Requests.everything;
import static io.lodestone.mvcc.Requests.grant;
import static io.lodestone.mvcc.Requests.put;
import static io.lodestone.mvcc.Requests.range;
import static io.lodestone.mvcc.Requests.request;
import static io.lodestone.mvcc.Requests.revoke;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LeaseId;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.PutResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real file system without a byte left: what was acknowledged stays, and writes come back. */
@Timeout(120)
@Tag("slow")
final class FullDiskTest {
  private static final int DISK_MIB = 96;
  private static final int ENOUGH = 20_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Random random = new Random(7);

  /** Told to listeners: the row of each key's revision. */
  private final Map<Long, ByteString> told = new ConcurrentSkipListMap<>();

  /** By key, the number of the put that was acknowledged. */
  private final Map<String, ApplyResult> acknowledged = new ConcurrentSkipListMap<>();

  private final Set<String> failed = new HashSet<>();

  @TempDir Path folder;
  private SmallDisk disk;
  private Engine engine;
  private SingleMemberWriter log;

  @BeforeEach
  void start() throws IOException {
    disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), DISK_MIB);
    engine = open(disk.root().resolve("store"));
    engine.listen((head, changes) -> changes.forEach(this::hear));
    engine.leases().promote(Duration.ZERO);
    log = new SingleMemberWriter(engine);
    log.start();
  }

  @AfterEach
  void stop() throws IOException {
    log.close();
    engine.close();
    disk.close();
  }

  private static Engine open(Path directory) throws IOException {
    return Engine.open(directory, EngineOptions.DEFAULT);
  }

  private void hear(io.lodestone.mvcc.log.Change change) {
    assertThat(told.put(change.record().main(), change.record().key())).isNull();
  }

  /** Values that no compression makes smaller. */
  private PutRequest.Builder largePut(String key) {
    byte[] value = new byte[5000];
    random.nextBytes(value);
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(ByteString.copyFrom(value));
  }

  /**
   * Now and then a lease comes and goes; its end has to know its keys, so that a batch is stored in
   * parts.
   */
  private InternalRaftRequest numbered(int number) {
    return switch (number % 10) {
      case 3 -> grant(number, 600);
      case 7 -> revoke(number - 4);
      default -> request(largePut("key" + number));
    };
  }

  /** Many in flight, until the first of them fails. */
  private void writeUntilTheDiskIsFull(int first) throws Exception {
    List<CompletableFuture<ApplyResult>> answers = new ArrayList<>();
    int number = first;
    while (!engine.diskFull()) {
      assertThat(number).as("writes to a full disk").isLessThan(first + ENOUGH);
      for (int i = 0; i < 100; i++) {
        String key = "key" + number;
        CompletableFuture<ApplyResult> answer = log.propose(numbered(number++));
        answers.add(
            answer.whenComplete(
                (applied, failure) -> {
                  if (failure == null && applied.response().orElseThrow() instanceof PutResponse) {
                    acknowledged.put(key, applied);
                  }
                }));
      }
      answers.get(answers.size() - 100).handle((applied, failure) -> true).get();
    }
    for (int i = 0; i < answers.size(); i++) {
      String key = "key" + (first + i);
      if (answers.get(i).handle((applied, failure) -> failure != null).get()) {
        failed.add(key);
      }
    }
    assertThat(failed).isNotEmpty();
  }

  private void assertRefused(InternalRaftRequest request) {
    assertThatThrownBy(() -> log.propose(request).get())
        .cause()
        .isInstanceOfSatisfying(
            StoreException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.DISK_FULL));
  }

  private void awaitRoom() {
    await().atMost(TIMEOUT).until(() -> !engine.diskFull());
  }

  /** The revisions of all keys, and nothing that listeners were not told. */
  private void assertNothingIsLost(Engine of) throws IOException {
    try (EngineView view = of.view()) {
      for (Map.Entry<String, ApplyResult> put : acknowledged.entrySet()) {
        List<KeyValue> found = view.range(range(put.getKey()).build()).getKvsList();
        assertThat(found).as(put.getKey()).hasSize(1);
        assertThat(found.get(0).getModRevision()).isEqualTo(put.getValue().revision());
      }
    }
  }

  private void assertListenersWereToldWhatIsStored() throws IOException {
    List<Long> revisions = new ArrayList<>();
    try (EngineView view = engine.view()) {
      view.rows()
          .scan(
              row -> {
                assertThat(told).containsEntry(row.main(), row.key());
                return revisions.add(row.main());
              });
      assertThat(revisions).hasSize(told.size());
      assertThat(told).hasSize((int) view.revision() - 1);
    }
  }

  private static HashKv hash(Engine of) throws IOException {
    try (EngineView view = of.view()) {
      return view.hashKv(0);
    }
  }

  @Test
  void aPutThatWasNotStoredDoesNotCountAsAVersion() throws Exception {
    try (Engine unheard = open(disk.root().resolve("unheard"));
        SingleMemberWriter writer = new SingleMemberWriter(unheard)) {
      writer.start();
      disk.fill();
      for (int puts = 0; !unheard.diskFull(); puts++) {
        assertThat(puts).as("writes to a full disk").isLessThan(ENOUGH);
        writer.propose(request(largePut("same"))).handle((applied, failure) -> true).get();
      }
      disk.makeRoom();
      await().atMost(TIMEOUT).until(() -> !unheard.diskFull());

      long revision = writer.propose(request(put("same", "x"))).get().revision();

      try (EngineView view = unheard.view()) {
        assertThat(view.range(range("same").build()).getKvs(0).getVersion())
            .isEqualTo(revision - 1);
      }
    }
  }

  @Test
  void aDiskWithoutRoomForTheRedoLogStillTakesWrites() throws Exception {
    Path directory = disk.root().resolve("cramped");
    Path left = folder.resolve("left");
    try (Engine cramped = open(directory);
        SingleMemberWriter writer = new SingleMemberWriter(cramped)) {
      disk.fill();
      disk.leave(1 << 20);
      writer.start();

      acknowledged.put("key", writer.propose(request(put("key", "x"))).get());

      assertThat(directory.resolve("lodestone.redo")).doesNotExist();
      copy(directory, left);
    }
    try (Engine after = open(left)) {
      assertNothingIsLost(after);
    }
  }

  @Test
  void writesComeBackWithTheRoomAndNothingAcknowledgedIsLost() throws Exception {
    log.propose(request(put("key0", "first"))).get();
    for (int round = 1; round <= 2; round++) {
      disk.makeRoom();
      awaitRoom();
      log.propose(grant(round, 600)).get();
      disk.fill();
      writeUntilTheDiskIsFull(round * 100_000);

      assertRefused(request(put("refused", "x")));
      assertRefused(grant(99, 600));
      assertNothingIsLost(engine);
    }
    disk.makeRoom();
    awaitRoom();

    assertThat(log.propose(request(put("last", "x"))).get().revision())
        .isEqualTo(engine.revision());
    assertThat(engine.leases().list())
        .contains(new LeaseId(1), new LeaseId(2))
        .doesNotContain(new LeaseId(99));
    assertNothingIsLost(engine);
    assertListenersWereToldWhatIsStored();
    try (EngineView view = engine.view()) {
      assertThat(view.range(range("refused").build()).getCount()).isZero();
    }
    HashKv before = hash(engine);
    log.close();
    engine.close();
    engine = open(disk.root().resolve("store"));
    log = new SingleMemberWriter(engine);
    log.start();
    assertThat(hash(engine)).isEqualTo(before);
    assertNothingIsLost(engine);
  }

  /** The files as a crash would leave them. */
  @Test
  void aCrashWhileTheDiskIsFullLosesNothingThatWasAcknowledged() throws Exception {
    disk.fill();
    writeUntilTheDiskIsFull(100_000);
    Path left = folder.resolve("left");
    copy(disk.root().resolve("store"), left);

    try (Engine after = open(left)) {
      assertNothingIsLost(after);
    }
  }

  private static void copy(Path store, Path target) throws IOException {
    Files.createDirectory(target);
    try (Stream<Path> files = Files.list(store)) {
      for (Path file : files.toList()) {
        try {
          Files.copy(file, target.resolve(file.getFileName()));
        } catch (NoSuchFileException e) {
          // A table file that a flush has just begun, and given up for lack of room.
          assertThat(file.toString()).endsWith(".sst");
        }
      }
    }
  }

  @Test
  void aCompactionWaitsForRoom() throws Exception {
    for (int i = 0; i < 3000; i++) {
      var unused = log.propose(request(put("key" + i % 10, "" + i)));
    }
    long upTo = log.propose(request(put("key0", "last"))).get().revision();
    disk.fill();
    assertThat(log.propose(compact(upTo)).handle((applied, failure) -> true).get()).isTrue();
    writeUntilTheDiskIsFull(100_000);
    disk.makeRoom();
    awaitRoom();
    var unused = log.propose(compact(upTo)).handle((applied, failure) -> true).get();

    assertThat(engine.whenCompacted(upTo)).succeedsWithin(TIMEOUT);
    try (EngineView view = engine.view()) {
      assertThat(view.compactRevision()).isEqualTo(upTo);
      assertThat(view.range(everything().setLimit(1).build()).getKvsCount()).isEqualTo(1);
    }
  }
}
