package io.lodestone.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that is stopped answers the writes that it has got, and its clients go on elsewhere. */
final class DrainTest {
  private static final int WRITERS = 8;

  @TempDir Path folder;

  @Test
  void noWriteIsCutOff() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
    try (EmbeddedCluster cluster = EmbeddedCluster.of(3).folder(folder).start()) {
      String name = cluster.names().get(0);
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(URI.create(cluster.member(name).endpoint()).getAuthority())
              .usePlaintext()
              .build();
      try {
        AtomicInteger written = new AtomicInteger();
        List<Future<Status>> ends =
            IntStream.range(0, WRITERS)
                .mapToObj(writer -> threads.submit(() -> writeUntilFailure(channel, written)))
                .toList();
        await().atMost(Duration.ofMinutes(1)).until(() -> written.get() > 100);

        cluster.stop(name);

        // Each writer waits for another connection now, with a write that it has not sent.
        channel.shutdownNow();

        for (Future<Status> end : ends) {
          assertThat(end.get().getDescription()).contains("shutdown");
        }
      } finally {
        channel.shutdownNow();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Status writeUntilFailure(Channel channel, AtomicInteger written) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
    try {
      while (true) {
        var unused = KVGrpc.newBlockingStub(channel).withWaitForReady().put(put);
        written.incrementAndGet();
      }
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
