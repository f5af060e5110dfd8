package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.mvcc.Durability;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.rocks.DirectoryLock;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.server.cluster.MembersFile.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a crash leaves of a promotion, or of the start after it, opens as the whole store. */
final class PromotedDirectoryTest {
  private static final long BUMPED = 1000;

  @TempDir Path root;

  private Path base() {
    return root.resolve("bases").resolve("000001");
  }

  /** The state right after the commit, before the engine has heard of it. */
  @BeforeEach
  void commit() throws IOException {
    Files.createDirectories(base());
    Files.writeString(root.resolve("source"), "of the replica");
    KeyValue row =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setCreateRevision(2)
            .setModRevision(2)
            .setVersion(1)
            .build();
    try (Engine engine = Engine.open(base(), EngineOptions.DEFAULT)) {
      engine.follow(
          List.of(
              new RevisionRecord(new Revision(2, 0), false, row.toByteString()),
              new Complete(2, Instant.EPOCH)),
          Durability.SYNCED);
    }
    Member self = Member.newBuilder().setID(7).addPeerURLs("http://127.0.0.1:2380").build();
    new PromotedDirectory(root)
        .commit(base(), new Stored(5, 7, List.of(self)), new PromotionRecord(BUMPED, false));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void aStartThatWasKilledIsFinishedByTheNext(int steps) throws IOException {
    Path link = root.resolve("promotion.link");
    List<Executable> all =
        List.of(
            () -> Files.move(root.resolve("store"), link),
            () -> Files.move(base(), root.resolve("store")),
            () -> Files.delete(link),
            () -> {
              try (Engine engine = Engine.open(root.resolve("store"), EngineOptions.DEFAULT)) {
                engine.promote(BUMPED);
              }
            },
            () -> DurableFiles.deleteTree(root.resolve("bases")));
    Assertions.assertAll(all.subList(0, steps));

    new PromotedDirectory(root).finish();

    assertThat(root.toFile().list()).containsExactlyInAnyOrder("members", "store");
    try (Engine engine = Engine.open(root.resolve("store"), EngineOptions.DEFAULT);
        EngineView view = engine.view()) {
      assertThat(view.revision()).isEqualTo(BUMPED);
      assertThat(view.compactRevision()).isEqualTo(BUMPED);
      assertThat(
              view.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
                  .getCount())
          .isOne();
    }
  }

  @Test
  void dropsLeasedKeysAfterCrashBetweenCommitAndEngine() throws IOException {
    List<StreamItem> leased =
        new ArrayList<>(List.of(new StreamItem.LeaseState(new LeaseId(1), 60, 0)));
    // More keys than are deleted at once; lease 2 has not arrived.
    for (int i = 0; i < 2500; i++) {
      KeyValue row =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("lock/" + i))
              .setCreateRevision(3)
              .setModRevision(3)
              .setVersion(1)
              .setLease(1 + i % 2)
              .build();
      leased.add(new RevisionRecord(new Revision(3, i), false, row.toByteString()));
    }
    leased.add(new Complete(3, Instant.EPOCH));
    try (Engine engine = Engine.open(base(), EngineOptions.DEFAULT)) {
      engine.follow(leased, Durability.SYNCED);
    }
    new PromotionRecord(BUMPED, true).write(root.resolve("promotion"));

    new PromotedDirectory(root).finish();

    try (Engine engine = Engine.open(root.resolve("store"), EngineOptions.DEFAULT);
        EngineView view = engine.view()) {
      assertThat(view.revision()).isEqualTo(BUMPED);
      assertThat(view.keysFrom(ByteString.copyFromUtf8("a"), 10))
          .extracting(row -> row.getKey().toStringUtf8())
          .containsExactly("a");
      assertThat(engine.leases().list()).isEmpty();
    }
  }

  @Test
  void theEngineIsNotMovedUnderAProcessThatStillRuns() throws IOException {
    DirectoryLock lock = DirectoryLock.take(root.resolve("bases"));
    try (lock) {
      assertThatThrownBy(new PromotedDirectory(root)::finish).hasMessageContaining("is in use");
    }
    assertThat(root.resolve("store")).isSymbolicLink();
  }
}
