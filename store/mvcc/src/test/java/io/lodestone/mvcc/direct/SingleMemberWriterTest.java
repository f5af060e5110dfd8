package io.lodestone.mvcc.direct;

import static io.lodestone.mvcc.Requests.put;
import static io.lodestone.mvcc.Requests.range;
import static io.lodestone.mvcc.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.StoreException;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.log.ApplyResult;
import io.lodestone.mvcc.rocks.ColumnFamily;
import io.lodestone.mvcc.rocks.RocksSettings;
import io.lodestone.mvcc.rocks.RocksStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SingleMemberWriterTest {
  @TempDir Path directory;

  @Test
  void everyProposalIsAnsweredInOrderOnceItIsVisible() throws Exception {
    try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT);
        SingleMemberWriter log = new SingleMemberWriter(engine)) {
      log.start();
      List<CompletableFuture<ApplyResult>> answers = new ArrayList<>();
      for (int i = 0; i < 2000; i++) {
        answers.add(log.propose(request(put("key" + i % 7, "" + i))));
      }
      for (int i = 0; i < answers.size(); i++) {
        assertThat(answers.get(i).get().revision()).isEqualTo(2 + i);
      }
      try (EngineView view = engine.view()) {
        assertThat(view.revision()).isEqualTo(2001);
        assertThat(view.range(range("key1").build()).getCount()).isEqualTo(1);
      }
    }
  }

  @Test
  void termsRiseWithEveryStartThatWrote() throws Exception {
    for (long term = 2; term < 5; term++) {
      try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT);
          SingleMemberWriter log = new SingleMemberWriter(engine)) {
        log.start();
        assertThat(log.term()).isEqualTo(term);
        log.propose(request(put("a", "1"))).get();
        assertThat(engine.appliedTerm()).isEqualTo(term);
      }
    }
  }

  @Test
  void aStoreThatWasStoppedInOrderHasTheFormatOfEarlierBuilds() throws Exception {
    Path redoLog = directory.resolve("lodestone.redo");
    try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT);
        SingleMemberWriter log = new SingleMemberWriter(engine)) {
      log.start();
      log.propose(request(put("a", "1"))).get();
      assertThat(redoLog).exists();
    }
    assertThat(redoLog).doesNotExist();
    try (RocksStore store = RocksStore.open(directory, RocksSettings.serving(8 << 20))) {
      assertThat(store.latest().get(ColumnFamily.META, ByteString.copyFromUtf8("format")))
          .contains(ByteString.copyFromUtf8("lodestone-engine 2"));
    }
  }

  @Test
  void anErrorOnTheApplyThreadFailsTheProposalAndIsReported() throws Exception {
    Error error = new OutOfMemoryError("Java heap space");
    try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT);
        SingleMemberWriter log = new SingleMemberWriter(engine)) {
      engine.listen(
          (revision, changes) -> {
            throw error;
          });
      log.start();

      CompletableFuture<ApplyResult> answer = log.propose(request(put("a", "1")));

      assertThat(answer)
          .failsWithin(Duration.ofSeconds(60))
          .withThrowableThat()
          .withCauseInstanceOf(StoreException.class);
      assertThat(log.failure()).succeedsWithin(Duration.ofSeconds(60)).isSameAs(error);
    }
  }

  @Test
  void afterTheEndProposalsFail() throws Exception {
    try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT)) {
      SingleMemberWriter log = new SingleMemberWriter(engine);
      log.start();
      log.close();
      assertThatThrownBy(() -> log.propose(request(put("a", "1"))).get())
          .hasCauseInstanceOf(StoreException.class);
    }
  }
}
