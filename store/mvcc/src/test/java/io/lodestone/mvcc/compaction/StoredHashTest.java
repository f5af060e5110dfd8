package io.lodestone.mvcc.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.mvcc.Requests;
import io.lodestone.mvcc.TestEngine;
import io.lodestone.mvcc.keyspace.AppliedState;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.rocks.RocksView;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredHashTest {
  @TempDir Path directory;

  @Test
  void severalScansOfTheIndexGiveTheHashThatOneGives() throws Exception {

    try (TestEngine engine = new TestEngine(directory)) {
      LongHistory.append(engine, new Random(6), 5000, 1000);
      engine.apply(Requests.compact(3000));
      engine.engine().whenCompacted(3000).get();
    }
    try (RocksStore store = RocksStore.open(directory, RocksSettings.serving(64 << 20))) {
      RocksView rows = store.view();
      AppliedState applied = AppliedState.read(rows);
      StoredHash oneScan = new StoredHash(rows, SupersededVersions.MOST_BITMAPS);
      StoredHash severalScans = new StoredHash(rows, 1);
      for (long at = 3000; at <= applied.revision(); at += 170) {
        assertThat(severalScans.asked(3000, at, applied.revision()))
            .isEqualTo(oneScan.asked(3000, at, applied.revision()));
      }
      rows.release();
    }
  }
}
