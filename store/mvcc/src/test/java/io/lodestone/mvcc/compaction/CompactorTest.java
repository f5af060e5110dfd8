package io.lodestone.mvcc.compaction;

import static io.lodestone.mvcc.Requests.compact;
import static io.lodestone.mvcc.Requests.put;
import static io.lodestone.mvcc.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.mvcc.EngineObserver;
import io.lodestone.mvcc.TestEngine;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import io.lodestone.mvcc.size.DatabaseSize;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompactorTest {
  @TempDir Path directory;
  private final Random random = new Random(43);

  @Test
  void eachCompactionFindsTheFewOldRowsThatWereSuperseded() throws Exception {
    try (TestEngine engine = new TestEngine(directory)) {
      LongHistory.append(engine, random, 10_000, 100_000);
      for (int requests : List.of(1, 30, 100, 2000, 30)) {
        LongHistory.append(engine, random, requests, 100_000);
        long revision = engine.revision();
        List<RevisionRecord> expected = LongHistory.compacted(engine.rows(), revision);

        engine.apply(compact(revision));
        engine.engine().whenCompacted(revision).get();

        assertThat(engine.rows()).isEqualTo(expected);
      }
    }
  }

  @Test
  void oldRowsThatAllStayAreNotRead() throws Exception {
    long finished;
    try (TestEngine engine = new TestEngine(directory)) {
      engine.applyAll(
          IntStream.range(0, 20_000).mapToObj(i -> request(put("key" + i, ""))).toList());
      finished = engine.revision();
      engine.apply(compact(finished));
      engine.engine().whenCompacted(finished).get();
      engine.apply(request(put("key7000", "new")));
    }
    try (RocksStore store = open()) {
      CompactionDeleter deleter =
          new CompactionDeleter(
              store, new DatabaseSize(store, () -> 0), finished, finished + 1, 1000);
      int batches = 1;
      while (deleter.step()) {
        batches++;
      }

      assertThat(deleter.removed()).isEqualTo(1);
      assertThat(batches).isEqualTo(2);
    }
  }

  @Test
  void compactionsThatWaitAreCarriedOutAsOne() throws Exception {
    List<RevisionRecord> expected;
    try (TestEngine engine = new TestEngine(directory)) {
      LongHistory.append(engine, random, 500, 50);
      expected = LongHistory.compacted(engine.rows(), 400);
    }
    AtomicInteger carriedOut = new AtomicInteger();
    try (RocksStore store = open();
        Compactor compactor =
            new Compactor(
                store,
                new DatabaseSize(store, () -> 0),
                () -> {},
                carriedOut::incrementAndGet,
                () -> EngineObserver.NONE)) {
      compactor.accept(new AcceptedCompaction(-1, 100));
      for (long revision = 200; revision <= 400; revision += 100) {
        compactor.accept(new AcceptedCompaction(revision - 100, revision));
      }
      CompletableFuture<Void> included = compactor.whenDone(200);

      compactor.start(-1);

      included.get();
      assertThat(compactor.finished()).isEqualTo(400);
      assertThat(carriedOut).hasValue(2);
      assertThat(compactor.remembered(100)).isPresent();
    }
    try (TestEngine engine = new TestEngine(directory)) {
      assertThat(engine.rows()).isEqualTo(expected);
    }
  }

  private RocksStore open() throws IOException {
    return RocksStore.open(directory, RocksSettings.serving(64 << 20));
  }
}
