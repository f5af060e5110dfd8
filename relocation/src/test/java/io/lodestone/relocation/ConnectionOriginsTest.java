package io.lodestone.relocation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.lodestone.relocation.host.TcpConnection;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionOriginsTest {
  private static final String CLIENT = "127.0.0.1:41000";
  private static final String MEMBER = "127.0.0.1:2379";
  private static final TcpConnection INCOMING = new TcpConnection(MEMBER, CLIENT, "etcd", true);

  private static List<TcpConnection> loopbackFrom(String program, boolean managed) {
    return List.of(new TcpConnection(CLIENT, MEMBER, program, managed));
  }

  @Test
  void ignoresLoopbackClientOfAnotherMachineWithTheSamePort() {
    List<TcpConnection> controlPlane = loopbackFrom("kube-apiserver", false);
    ConnectionOrigins origins =
        new ConnectionOrigins(
            controlPlane, ImmutableMap.of("old", controlPlane, "new", loopbackFrom("etcd", true)));

    assertThat(origins.client("new", INCOMING)).isEmpty();
  }

  @Test
  void reportsLoopbackClientWhosePortAnotherMachinesMemberUses() {
    List<TcpConnection> gateway = loopbackFrom("etcd", true);
    ConnectionOrigins origins =
        new ConnectionOrigins(
            gateway, ImmutableMap.of("first", gateway, "second", loopbackFrom("patroni", false)));

    assertThat(origins.client("second", INCOMING)).contains("127.0.0.1 (patroni)");
  }

  @Test
  void ignoresOwnLoopbackConnectionThatItsHostDoesNotRecognize() {
    ConnectionOrigins origins =
        new ConnectionOrigins(
            loopbackFrom("java", true), ImmutableMap.of("here", loopbackFrom("java", false)));

    assertThat(origins.client("here", INCOMING)).isEmpty();
  }

  @Test
  void namesProgramOfAnotherMachine() {
    TcpConnection outgoing = new TcpConnection("192.0.2.1:41000", "192.0.2.2:2379", "app", false);
    ConnectionOrigins origins =
        new ConnectionOrigins(List.of(), ImmutableMap.of("old", List.of(outgoing)));
    TcpConnection incoming = new TcpConnection("192.0.2.2:2379", "192.0.2.1:41000", "etcd", true);

    assertThat(origins.client("new", incoming)).contains("192.0.2.1 (app)");
  }
}
