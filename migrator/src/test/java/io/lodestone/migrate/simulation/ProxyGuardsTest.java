package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lodestone.api.proxypb.HoldWritesRequest;
import io.lodestone.api.proxypb.ProxyGrpc;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.api.proxypb.ReleaseWritesRequest;
import io.lodestone.api.proxypb.SwitchClusterRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.migrate.ProxyFleet;
import io.lodestone.migrate.journal.Stage;
import io.lodestone.migrate.simulation.Operator.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * When proxies hold and release writes. A real proxy cannot reach simulated clusters, so only its
 * admin port is played.
 */
@NullMarked
final class ProxyGuardsTest {
  @RegisterExtension static final QuietLog QUIET = new QuietLog();
  @RegisterExtension final ScriptedMigration move = new ScriptedMigration();

  private final Server proxy =
      NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .addService(new AdminPort())
          .build();
  private volatile boolean holding;
  private volatile boolean refusesSwitch;

  private final class AdminPort extends ProxyGrpc.ProxyImplBase {
    @Override
    public void holdWrites(HoldWritesRequest request, StreamObserver<ProxyStatusResponse> answer) {
      holding = true;
      confirm(answer);
    }

    @Override
    public void releaseWrites(
        ReleaseWritesRequest request, StreamObserver<ProxyStatusResponse> answer) {
      holding = false;
      confirm(answer);
    }

    @Override
    public void switchCluster(
        SwitchClusterRequest request, StreamObserver<ProxyStatusResponse> answer) {
      if (refusesSwitch) {
        answer.onError(Status.ABORTED.asException());
      } else {
        confirm(answer);
      }
    }

    private void confirm(StreamObserver<ProxyStatusResponse> answer) {
      answer.onNext(ProxyStatusResponse.getDefaultInstance());
      answer.onCompleted();
    }
  }

  private void create() throws IOException {
    move.create();
    move.world.proxies =
        Optional.of(
            new ProxyFleet(ClientOptions.of("127.0.0.1:" + proxy.start().getPort()), "token"));
  }

  private void cutOver() throws IOException {
    create();
    move.start(Command.CUTOVER);
    move.awaitStage(Stage.SWITCHED);
  }

  @AfterEach
  void stopProxy() {
    proxy.shutdownNow();
  }

  @Test
  void releasesWritesAfterFailedCutover() throws IOException {
    create();
    holding = true; // The simulated fence does not ask for the hold.
    move.when(
        () -> move.destination.keys().containsKey(ScriptedMigration.LOCK),
        () -> ScriptedMigration.writeThroughFence(move.source));

    assertThat(move.runFailing(Command.CUTOVER)).hasMessageContaining("the sides differ");
    assertThat(holding).isFalse();
  }

  @Test
  void holdsWritesOnlyWhileRefusedRollbackFencesDestination() throws IOException {
    cutOver();
    move.forbid("writes reach the fence", () -> move.destination.isFenced() && !holding);
    move.destination.beforeNextFence(() -> move.destination.put("late", ""));

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("has written");
    assertThat(holding).isFalse();
  }

  @Test
  void releasesWritesIfRollbackCannotBeUndone() throws IOException {
    cutOver();
    move.killAll();
    move.when(move.destination::isFenced, move.destination::stop);

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("may still be fenced");
    assertThat(holding).isFalse();
  }

  @Test
  void releasesWritesIfProxyCannotSwitchBack() throws IOException {
    cutOver();
    refusesSwitch = true;

    assertThat(move.runFailing(Command.ROLLBACK)).hasMessageContaining("proxy");
    assertThat(holding).isFalse();
  }
}
