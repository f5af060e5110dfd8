package io.lodestone.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FreePortsTest {
  @Test
  void aPortIsNotOfferedAgainBeforeItsServerHasStarted() {
    // By chance alone, two such lists would share about seven ports.
    List<Integer> first = FreePorts.take(400);

    assertThat(FreePorts.take(400)).doesNotContainAnyElementsOf(first);
  }

  @Test
  void aServerCanListenOnAPortAtOnce() throws IOException {
    int port = FreePorts.take();

    try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(server.getLocalPort()).isEqualTo(port);
    }
  }
}
