package io.lodestone.mvcc.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.MoreCollectors;
import com.google.protobuf.ByteString;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.testkit.CrashDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most tests lose power by a copy of the directory, in which RocksDB's log is cut short. */
final class RedoLogTest {
  private static final RocksSettings SETTINGS = RocksSettings.serving(64 << 20);
  private static final int PAGE_BYTES = 4096;
  private static final int BLOCK_BYTES = 32 << 10;

  private static final ByteString COUNT = ByteString.copyFromUtf8("count");

  @TempDir Path folder;
  private Path running;
  private RocksStore store;
  private int written;

  @BeforeEach
  void open() throws IOException {
    running = Files.createDirectory(folder.resolve("running"));
    store = RocksStore.open(running, SETTINGS);
    store.openRedoLog();
    write(store, 1, 10); // the first batch is synced in RocksDB's log
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void whatRocksDbHasLostIsWrittenAgain() throws IOException {
    long synced = logBytes();
    write(store, 20, 5000);
    Path crashed = crash(synced);

    assertThat(rowsIn(crashed)).isEqualTo(21);
    assertThat(RedoLog.file(crashed)).doesNotExist();
    assertThat(rowsIn(crashed)).isEqualTo(21);
  }

  @Test
  void aRecoveryThatWasCutOffIsRepeated() throws IOException {
    long synced = logBytes();
    write(store, 5, 10);
    Path crashed = crash(synced);
    assertThat(rowsIn(crashed)).isEqualTo(6);

    Files.copy(RedoLog.file(running), RedoLog.file(crashed));

    assertThat(rowsIn(crashed)).isEqualTo(6);
  }

  @Test
  void aTornRecordEndsTheLogWhereverItIsTorn() throws IOException {
    long synced = logBytes();
    write(store, 3, 100);
    Random random = new Random(43);
    for (int i = 0; i < 10; i++) {
      Path crashed = crash(synced);
      byte[] content = Files.readAllBytes(RedoLog.file(crashed));
      content[3 * PAGE_BYTES + (i < 8 ? i : random.nextInt(100))] ^=
          (byte) (1 << random.nextInt(8));
      Files.write(RedoLog.file(crashed), content);

      assertThat(rowsIn(crashed)).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, PAGE_BYTES + 3})
  void aLogThatWasNotAllocatedToItsEndIsEmpty(int bytes) throws IOException {
    Path crashed = crash(logBytes());
    truncate(RedoLog.file(crashed), bytes);

    assertThat(rowsIn(crashed)).isEqualTo(1);
  }

  @Test
  void recordsFromBeforeARestartDoNotUndoNewerWrites() throws IOException {
    write(store, 10, 10);
    write(store, 1, 200 << 10); // too large for the redo log
    assertThat(rowsIn(crash(logBytes()))).isEqualTo(12);

    long synced = logBytes();
    write(store, 2, 10);
    assertThat(rowsIn(crash(synced))).isEqualTo(14);
  }

  @Test
  void aStoreThatHasLostSyncedRowsIsRefused() throws IOException {
    write(store, 2, 10);
    Path crashed = crash(0);

    assertThatThrownBy(() -> rowsIn(crashed))
        .isInstanceOf(TruncatedDataException.class)
        .hasMessageContaining("lacks at least 2 rows");
    assertThat(RedoLog.file(crashed)).exists();
  }

  @Test
  void aSectorOfZerosBeforeLaterRecordsIsNotTheEndOfTheRedoLog() throws IOException {
    long synced = logBytes();
    write(store, 10, 100);
    Path lost = crash(synced);
    zeroSector(RedoLog.file(lost), 5 * PAGE_BYTES);
    Path kept = crash(logBytes());
    zeroSector(RedoLog.file(kept), 5 * PAGE_BYTES);

    assertThatThrownBy(() -> rowsIn(lost))
        .isInstanceOf(TruncatedDataException.class)
        .hasMessageContaining("lacks at least 10 rows");
    assertThat(rowsIn(kept)).isEqualTo(11);
  }

  @Test
  void aSectorOfZerosInWhatRocksDbHasSyncedIsRefusedUntilItsLossIsAccepted() throws IOException {
    write(store, 40, 100);
    store.removeRedoLog();
    store.close();
    zeroSector(log(running), 2048);

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> rowsIn(running))
          .isInstanceOfSatisfying(
              TruncatedDataException.class, e -> assertThat(e.hint()).contains("lodestone.synced"));
    }
    Files.delete(running.resolve("lodestone.synced"));
    assertThat(rowsIn(running)).isBetween(1, 40);
  }

  @Test
  void batchesBehindAHoleInRocksDbsLogAreNotRecoveredWithoutThoseInIt() throws IOException {
    long synced = logBytes();
    store.write(next(store, 1000));
    int overhead = (int) (logBytes() - synced) - 1000;
    store.write(next(store, BLOCK_BYTES - (int) logBytes() - overhead - 3));
    assertThat(logBytes())
        .as("the next batch begins a block")
        .isBetween(BLOCK_BYTES - 6L, (long) BLOCK_BYTES);
    store.write(next(store, 10));
    Path crashed = crash(logBytes());
    zeroSector(log(crashed), synced);

    assertThat(rowsIn(crashed)).isEqualTo(1);
  }

  @Test
  void aPowerLossThatTearsAWriteKeepsAllBeforeIt() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(43);
    written = 0;
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 512)) {
      Path directory = disk.root().resolve("store");
      for (int life = 0; life < 12; life++) {
        int acknowledged;
        try (RocksStore opened = RocksStore.open(directory, SETTINGS)) {
          opened.openRedoLog();
          write(opened, 2 + random.nextInt(30), random.nextInt(6000));
          acknowledged = written;
          if (life % 2 == 0) {
            disk.crashDuring(() -> write(opened, 1, 20_000), random);
          } else {
            // As a member of a cluster writes, whose Raft log has the rows.
            for (int i = 0; i < 50; i++) {
              opened.write(next(opened, random.nextInt(3000)));
            }
            disk.crashTearing(random);
          }
        }
        disk.recover();
        int rows = rowsIn(directory);
        assertThat(rows).as("life %d", life).isBetween(acknowledged, written);
        written = rows;
      }
    }
  }

  private static void zeroSector(Path file, long offset) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.allocate(512), offset);
    }
  }

  @Test
  void aRealLossOfPowerKeepsAllBeforeTheLastDurableWrite() throws Exception {
    assumeTrue(CrashDisk.isPossible(), "needs root and a loop device");
    Random random = new Random(43);
    written = 0;
    try (CrashDisk disk = CrashDisk.make(folder.resolve("disk"), 512)) {
      Path directory = disk.root().resolve("store");
      for (int life = 0; life < 4; life++) {
        try (RocksStore opened = RocksStore.open(directory, SETTINGS)) {
          opened.openRedoLog();
          // Each life fills the log more than once. Some rows are written without a sync.
          write(opened, 600 + random.nextInt(100), 300);
          opened.write(next(opened, 10));
          write(opened, 1 + life, 300);
          disk.crash();
        }
        disk.recover();
        assertThat(rowsIn(directory)).isEqualTo(written);
      }
    }
  }

  private void write(RocksStore to, int batches, int valueBytes) throws IOException {
    for (int i = 0; i < batches; i++) {
      to.writeDurably(next(to, valueBytes));
    }
  }

  /** Adds a row, and overwrites the count of rows. */
  private WriteBatchBuilder next(RocksStore to, int valueBytes) {
    WriteBatchBuilder batch = to.newMutations();
    ByteString number = ByteString.copyFromUtf8(Integer.toString(++written));
    batch.put(ColumnFamily.HEAD, number, ByteString.copyFrom(new byte[valueBytes]));
    batch.put(ColumnFamily.META, COUNT, number);
    return batch;
  }

  private static int rowsIn(Path directory) throws IOException {
    try (RocksStore opened = RocksStore.open(directory, SETTINGS);
        Cursor cursor = opened.latest().from(ColumnFamily.HEAD, ByteString.EMPTY)) {
      int rows = 0;
      while (cursor.next()) {
        rows++;
      }
      assertThat(opened.latest().get(ColumnFamily.META, COUNT))
          .contains(ByteString.copyFromUtf8(Integer.toString(rows)));
      return rows;
    }
  }

  private long logBytes() throws IOException {
    return Files.size(log(running));
  }

  private static Path log(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .collect(MoreCollectors.onlyElement());
    }
  }

  private Path crash(long keptLogBytes) throws IOException {
    Path copy = Files.createTempDirectory(folder, "crashed");
    try (Stream<Path> files = Files.list(running)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    truncate(log(copy), keptLogBytes);
    return copy;
  }

  private static void truncate(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }
}
