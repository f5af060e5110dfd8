package io.lodestone.mvcc.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.lodestone.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

final class CompactionFailureListenerTest {
  private static final int CACHE_BYTES = 8 << 20;
  private static final int LOADED_BYTES = 40 << 20;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder;

  @Test
  void aMergeWithoutEnoughRoomIsLoggedAndLosesNothing() throws IOException {
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(CompactionFailureListener.class);
    logged.start();
    logger.addAppender(logged);
    try (SmallDisk disk = SmallDisk.make(Files.createDirectory(folder.resolve("disk")), 96)) {
      Path directory = Files.createDirectory(disk.root().resolve("store"));
      int rows = load(directory);
      disk.fill();
      disk.leave(LOADED_BYTES / 4);
      try (RocksStore store = RocksStore.open(directory, RocksSettings.serving(CACHE_BYTES))) {
        await().atMost(TIMEOUT).until(() -> !logged.list.isEmpty());
        assertThat(logged.list.get(0).getFormattedMessage()).contains("cannot merge table files");
        assertThat(count(store)).isEqualTo(rows);
      }
    } finally {
      logger.detachAppender(logged);
    }
  }

  /** Many files above each other, of rows that no compression makes smaller. */
  private static int load(Path directory) throws IOException {
    Random random = new Random(3);
    byte[] value = new byte[1000];
    int rows = LOADED_BYTES / value.length;
    try (RocksStore store = RocksStore.open(directory, RocksSettings.loading(CACHE_BYTES));
        UnsortedBulkLoad load = store.unsortedLoad(ColumnFamily.HEAD, 1 << 20)) {
      for (int row = 0; row < rows; row++) {
        random.nextBytes(value);
        String key = Integer.toString(row);
        load.put(
            ByteString.copyFromUtf8(new StringBuilder(key).reverse().toString() + "-" + key),
            ByteString.copyFrom(value));
      }
      load.finish();
    }
    return rows;
  }

  private static int count(RocksStore store) {
    int rows = 0;
    try (Cursor cursor = store.latest().from(ColumnFamily.HEAD, ByteString.EMPTY)) {
      while (cursor.next()) {
        rows++;
      }
    }
    return rows;
  }
}
