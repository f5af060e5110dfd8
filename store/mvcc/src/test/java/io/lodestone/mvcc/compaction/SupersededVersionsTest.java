package io.lodestone.mvcc.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.api.Revision;
import io.lodestone.mvcc.TestEngine;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.revisions.RevisionRecord;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SupersededVersionsTest {
  private static final long COMPACT = 4000;
  private static final long HORIZON = 4500;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5, SupersededVersions.MOST_BITMAPS})
  void theLimitOfMemoryChangesNoAnswer(int mostBitmaps) throws Exception {
    List<RevisionRecord> rows;
    try (TestEngine engine = new TestEngine(directory)) {
      LongHistory.append(engine, new Random(mostBitmaps), 6000, 1500);
      rows = engine.rows();
    }
    Set<Revision> expected = LongHistory.superseded(rows, COMPACT, HORIZON);

    Set<Revision> found = new HashSet<>();
    try (RocksStore store = RocksStore.open(directory, RocksSettings.serving(64 << 20))) {
      SupersededVersions versions =
          new SupersededVersions(store.latest(), COMPACT, HORIZON, mostBitmaps);
      for (RevisionRecord row : rows) {
        if (row.main() <= COMPACT && versions.contains(row.revision())) {
          assertThat(versions.noneBefore(row.main())).isEqualTo(row.main());
          found.add(row.revision());
        }
      }
    }

    assertThat(found).hasSizeGreaterThan(1000).isEqualTo(expected);
  }
}
