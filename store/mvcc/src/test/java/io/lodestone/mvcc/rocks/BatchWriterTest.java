package io.lodestone.mvcc.rocks;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
