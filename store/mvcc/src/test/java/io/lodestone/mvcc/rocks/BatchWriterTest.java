package io.lodestone.mvcc.rocks;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.concurrent.Threads;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

@NullMarked
final class BatchWriterTest {
  @Test
  void reportsFullDiskOnSyncAfterFailedWriteAndRecovers(@TempDir Path folder) throws IOException {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 96);
        RocksStore store =
            RocksStore.open(disk.root().resolve("store"), RocksSettings.serving(8 << 20))) {
      WriteBatchBuilder batch = store.newMutations();
      batch.put(
          ColumnFamily.HEAD, ByteString.copyFromUtf8("k"), ByteString.copyFrom(new byte[4 << 20]));
      disk.fill();

      assertThatThrownBy(() -> store.write(batch)).isInstanceOf(DiskFullException.class);
      assertThatThrownBy(store::sync).isInstanceOf(DiskFullException.class);
      assertThatThrownBy(() -> store.write(batch)).isInstanceOf(DiskFullException.class);

      disk.makeRoom();
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreException(DiskFullException.class)
          .untilAsserted(store::sync);
      store.writeDurably(batch);
    }
  }

  @Test
  void recoversFromWriteThatFailsAsSyncBegins(@TempDir Path folder) throws Exception {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 96);
        NativeResources natives = new NativeResources()) {
      Race race = new Race(natives, disk);
      disk.fill();

      race.writer.sync();

      assertThatThrownBy(race.failingWrite::get).hasCauseInstanceOf(DiskFullException.class);
      assertThatThrownBy(race.writer::sync).isInstanceOf(DiskFullException.class);
      disk.makeRoom();
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreException(DiskFullException.class)
          .untilAsserted(() -> race.writer.write(batch(1)));
    }
  }

  @Test
  void namesFullDiskThatFillsAllAtOnceAsSyncBegins(@TempDir Path folder) throws Exception {
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 96);
        NativeResources natives = new NativeResources()) {
      Race race = new Race(natives, disk);

      assertThatThrownBy(race.writer::sync)
          .isExactlyInstanceOf(IOException.class)
          .hasMessageContaining("No space left");
      assertThatThrownBy(() -> race.writer.write(batch(1)))
          .isExactlyInstanceOf(IOException.class)
          .hasMessageContaining("No space left");
    }
  }

  private static EncodedBatch batch(int valueBytes) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(new byte[1], new byte[valueBytes]);
      return new EncodedBatch(batch.data());
    }
  }

  /** Another thread fills the disk and writes, just before the first sync enters RocksDB. */
  private static final class Race {
    private final BatchWriter writer;
    private final FutureTask<Boolean> failingWrite;

    Race(NativeResources natives, SmallDisk disk) throws IOException, RocksDBException {
      RocksLibrary.load();
      Options options =
          natives.add(new Options()).setCreateIfMissing(true).setWriteBufferSize(1 << 20);
      Path directory = disk.root().resolve("store");
      RocksDB real = natives.add(RocksDB.open(options, directory.toString()));
      RocksDB delayed =
          new RocksDB(real.getNativeHandle()) {
            @Override
            public void syncWal() throws RocksDBException {
              writeUntilFailedOrBlocked();
              super.syncWal();
            }
          };
      writer = natives.add(new BatchWriter(natives, delayed, directory));
      failingWrite =
          new FutureTask<>(
              () -> {
                if (directory.toFile().getUsableSpace() > 1 << 20) {
                  disk.fill();
                }
                writer.write(batch(4 << 20));
                return true;
              });
    }

    private void writeUntilFailedOrBlocked() {
      Thread thread = Threads.daemon("failing-write", failingWrite);
      thread.start();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> failingWrite.isDone() || LockSupport.getBlocker(thread) != null);
    }
  }
}
