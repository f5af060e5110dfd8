package io.lodestone.migrate.rollback;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Raises a cluster's revision above that of another cluster, and compacts everything below. A
 * rollback needs this for clients that return from the destination to the source. They have seen
 * the destination's revisions, which may be higher than the source's. With the raised revision,
 * they never see revisions go back. If they resume a watch at an old revision, it is cancelled as
 * compacted, and they start it over.
 *
 * <p>To use up revisions, this class writes a key of its own, which it deletes at the end.
 */
final class RevisionBumper {
  private static final ByteString PAD = ByteString.copyFromUtf8("lodestone-rollback");
  private static final int WRITERS = 16;

  private final EtcdConnection cluster;
  private final RetryingCalls calls;

  RevisionBumper(EtcdConnection cluster, RetryingCalls calls) {
    this.cluster = cluster;
    this.calls = calls;
  }

  void above(long revision) throws InterruptedException {
    if (put() <= revision) {
      putUntilAbove(revision);
    }
    DeleteRangeRequest pad = DeleteRangeRequest.newBuilder().setKey(PAD).build();
    long head =
        calls
            .insist(() -> cluster.read(KVGrpc.getDeleteRangeMethod(), pad))
            .getHeader()
            .getRevision();
    cluster.compact(head);
  }

  private void putUntilAbove(long revision) throws InterruptedException {
    ExecutorService writers =
        Executors.newFixedThreadPool(WRITERS, task -> Threads.named("migrate-lift", task));
    try {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        running.add(
            writers.submit(
                () -> {
                  long reached = put();
                  while (reached <= revision) {
                    reached = put();
                  }
                  return reached;
                }));
      }
      for (Future<?> writer : running) {
        Object unused = writer.get();
      }
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException("the source's revision could not be raised", e.getCause());
    } finally {
      writers.shutdownNow();
    }
  }

  /** Writes the key, and returns the new revision. May be repeated. */
  private long put() throws InterruptedException {
    PutRequest pad = PutRequest.newBuilder().setKey(PAD).build();
    return calls.insist(() -> cluster.read(KVGrpc.getPutMethod(), pad)).getHeader().getRevision();
  }
}
