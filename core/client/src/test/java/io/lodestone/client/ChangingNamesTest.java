package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.client.transport.MemberChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Channels to members whose names vanish and lead elsewhere afterwards, as those of pods. */
class ChangingNamesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** For longer than gRPC goes on trying an address that a name no longer leads to. */
  private static final Duration OLD_ATTEMPTS = Duration.ofSeconds(6);

  private static final Endpoint MEMBER = new Endpoint("m1.lodestone.test", 2379, false);

  @Test
  void aMemberWhoseNameWasAwayStaysReachable() throws Exception {
    try (ChangingNames names = new ChangingNames()) {
      Server first = server();
      names.set(MEMBER.host(), address(first));
      MemberChannel channel = Channels.open(MEMBER, ClientOptions.of(MEMBER.toString()));
      try {
        awaitAnswer(channel);
        first.shutdownNow().awaitTermination();
        await().atMost(TIMEOUT).until(() -> failure(channel).toString().contains("refused"));
        names.remove(MEMBER.host());
        await().atMost(TIMEOUT).until(() -> failure(channel).toString().contains("no such name"));
        Server second = server();
        names.set(MEMBER.host(), address(second));
        try {
          awaitAnswer(channel);

          await()
              .during(OLD_ATTEMPTS)
              .atMost(OLD_ATTEMPTS.multipliedBy(2))
              .untilAsserted(() -> assertThat(ask(channel)).isEqualTo(Status.Code.UNIMPLEMENTED));
        } finally {
          second.shutdownNow();
        }
      } finally {
        channel.close();
      }
    }
  }

  /** It answers every call with UNIMPLEMENTED. */
  private static Server server() throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .build()
        .start();
  }

  private static InetSocketAddress address(Server server) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
  }

  private static void awaitAnswer(MemberChannel channel) {
    await().atMost(TIMEOUT).until(() -> ask(channel) == Status.Code.UNIMPLEMENTED);
  }

  private static Status.Code ask(MemberChannel channel) {
    return failure(channel).getCode();
  }

  private static Status failure(MemberChannel channel) {
    try {
      return Status.OK.withDescription(
          ClientCalls.blockingUnaryCall(
                  channel,
                  MaintenanceGrpc.getStatusMethod(),
                  CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.SECONDS),
                  StatusRequest.getDefaultInstance())
              .toString());
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
