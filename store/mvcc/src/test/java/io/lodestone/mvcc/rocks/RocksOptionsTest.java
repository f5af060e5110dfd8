package io.lodestone.mvcc.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.mvcc.keyspace.RowKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksOptionsTest {
  private static final int FLUSHES = 12;

  @TempDir Path directory;

  @Test
  void historyThatOnlyGrowsIsNotRewritten() throws Exception {
    Set<String> flushed = new HashSet<>();
    try (RocksStore store = RocksStore.open(directory, RocksSettings.serving(64 << 20))) {
      for (int main = 1; main <= FLUSHES; main++) {
        WriteBatchBuilder batch = store.newMutations();
        batch.put(ColumnFamily.REVISIONS, RowKeys.firstOf(main), ByteString.copyFromUtf8("row"));
        store.write(batch);
        store.flush();
        flushed.addAll(tableFiles());
        // The end of a read view makes RocksDB look for files to rewrite.
        store.view().release();
      }
    }

    assertThat(tableFiles()).hasSize(FLUSHES).isEqualTo(flushed);
  }

  private Set<String> tableFiles() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(Path::toString)
          .filter(name -> name.endsWith(".sst"))
          .collect(Collectors.toSet());
    }
  }
}
