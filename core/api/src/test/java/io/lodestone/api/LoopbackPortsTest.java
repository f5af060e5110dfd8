package io.lodestone.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoopbackPortsTest {
  @Test
  void aPortIsNotOfferedAgainBeforeItsServerHasStarted() throws IOException {
    // By chance alone, two such lists would share about seven ports.
    List<Integer> first = LoopbackPorts.reserve(400);

    assertThat(LoopbackPorts.reserve(400)).doesNotContainAnyElementsOf(first);
  }

  @Test
  void aServerCanListenOnAPortAtOnce() throws IOException {
    int port = LoopbackPorts.reserve(1).get(0);

    try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(server.getLocalPort()).isEqualTo(port);
    }
  }
}
