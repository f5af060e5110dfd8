package io.lodestone.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.api.etcdserverpb.RequestOp;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineOptions;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.stream.EngineSink;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.digest.HashKv;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of a real member that arrive piece by piece. */
final class StreamingSnapshotImportTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int KEYS = 100;
  private static final int PIECE_BYTES = 256 << 10;

  @TempDir Path folder;
  private EtcdCluster cluster;
  private EtcdConnection source;

  @BeforeEach
  void start() throws Exception {
    cluster = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("source")).start();
    source = Keyspaces.connect(cluster.endpoints());
  }

  @AfterEach
  void stop() {
    source.close();
    cluster.close();
  }

  /** A revision that changes every key, and one that deletes the first. */
  private void write(int round) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < KEYS; i++) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("k" + i))
                      .setValue(ByteString.copyFrom(new byte[2000 + round]))));
    }
    source.write(KVGrpc.getTxnMethod(), txn.build());
    source.write(
        KVGrpc.getDeleteRangeMethod(),
        DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0")).build());
  }

  private Path target() {
    return folder.resolve("store");
  }

  private Path snapshot() throws Exception {
    Path file = folder.resolve("snapshot.db");
    cluster.etcdctl("snapshot", "save", file.toString());
    return file;
  }

  private static void arrive(Path file, Consumer<ByteBuffer> listener) throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
      listener.accept(ByteBuffer.wrap(bytes, at, Math.min(PIECE_BYTES, bytes.length - at)));
    }
  }

  /** Returns how many rows that were. */
  private static long take(RevisionSource rest, EngineSink store) throws Exception {
    long rows = 0;
    try (store;
        RevisionStream stream = rest.openAtBase(Reason.INITIAL)) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        store.accept(item);
        rows += item instanceof RevisionRecord ? 1 : 0;
      }
      store.commit();
    }
    return rows;
  }

  private void assertEqualToSource(Path directory) throws Exception {
    try (Engine engine = Engine.open(directory, EngineOptions.DEFAULT);
        EngineView view = engine.view()) {
      assertThat(view.revision()).isEqualTo(source.revision());
      for (long at = Math.max(1, view.compactRevision()) + 1; at <= view.revision(); at++) {
        assertThat(HashKv.of(view.rows(), view.compactRevision(), at).hash())
            .as("HashKV at %d", at)
            .isEqualTo(Keyspaces.hash(source, at).getHash());
      }
    }
  }

  @Test
  void whatHasBeenImportedIsLeftOutOfTheBase() throws Exception {
    for (int round = 0; round < 30; round++) {
      write(round);
    }
    cluster.etcdctl("defrag");
    Path file = snapshot();
    try (StreamingSnapshotImport arriving = StreamingSnapshotImport.begin(file, target())) {
      arrive(file, arriving::arrived);
      await().atMost(TIMEOUT).until(() -> arriving.importedRows() > 0);
      RevisionSource rest = arriving.rest().orElseThrow();
      long imported = arriving.importedRows();
      assertThat(take(rest, arriving.take().orElseThrow())).isEqualTo(30L * (KEYS + 1) - imported);
    }
    assertEqualToSource(target());
  }

  @Test
  void anotherAttemptAndTheEndLeaveNothingBehind() throws Exception {
    write(0);
    Path file = snapshot();
    try (EarlySnapshotImport ahead = new EarlySnapshotImport()) {
      ahead.into(target());
      for (int attempt = 0; attempt < 2; attempt++) {
        ahead.begun(file);
        arrive(file, ahead::stored);
        assertThat(storesBegun()).hasSize(1);
      }
    }
    assertThat(storesBegun()).isEmpty();
  }

  private List<Path> storesBegun() throws Exception {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("store.partial-"))
          .toList();
    }
  }

  @Test
  void aHistoryWithGapsIsWholeToo() throws Exception {
    try (EarlySnapshotImport ahead = new EarlySnapshotImport()) {
      for (int round = 0; round < 60; round++) {
        write(round);
        if (round % 10 == 9) {
          source.compact(source.revision() - 4);
        }
      }
      Path file = snapshot();
      ahead.into(target());
      ahead.begun(file);
      arrive(file, ahead::stored);
      RevisionSource rest = ahead.open(file);
      take(rest, ahead.store(target()));
    }
    assertEqualToSource(target());
  }
}
