package io.lodestone.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A real server resets a stream only in a race, so these tests send its frames themselves. */
final class LeanConnectionTest {
  // Each frame has its length, type, flags, stream and payload.
  private static final String EMPTY_MESSAGE = "000005 00 00 00000001 0000000000";
  private static final String TRAILERS = "000000 01 05 00000001";
  private static final String RESET_WITHOUT_ERROR = "000004 03 00 00000001 00000000";
  private static final String RESET_AS_REFUSED = "000004 03 00 00000001 00000007";

  /** Makes one call, answers it with {@code frames}, and returns the completed calls' latencies. */
  private static List<Long> call(String frames) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Selector selector = Selector.open();
        LeanConnection connection =
            new LeanConnection(server.getLocalSocketAddress(), "a/b", selector, 4096);
        Socket accepted = server.accept()) {
      connection.call(new byte[0]);
      connection.flush();
      accepted.getOutputStream().write(HexFormat.of().parseHex(frames.replace(" ", "")));
      selector.select();
      List<Long> latencies = new ArrayList<>();
      connection.read(latencies::add);
      return latencies;
    }
  }

  @Test
  void aResetAfterTheResponseIsIgnored() throws IOException {
    assertThat(call(EMPTY_MESSAGE + TRAILERS + RESET_WITHOUT_ERROR)).hasSize(1);
  }

  @Test
  void aResetInPlaceOfTheResponseFails() {
    assertThatThrownBy(() -> call(RESET_AS_REFUSED))
        .hasMessage("the server has reset a call with error code 7");
  }
}
