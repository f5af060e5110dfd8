package io.lodestone.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FlakyTcpProxyTest {
  private final Closer closer = Closer.create();
  private ServerSocket server;
  private FlakyTcpProxy link;

  private record Connection(Socket client, Socket server) {
    Duration timeToSend(byte[] data) throws IOException {
      long start = System.nanoTime();
      client.getOutputStream().write(data);
      assertThat(server.getInputStream().readNBytes(data.length)).isEqualTo(data);
      return Duration.ofNanos(System.nanoTime() - start);
    }
  }

  @BeforeEach
  void start() throws IOException {
    server = closer.register(new ServerSocket(0, 5, InetAddress.getLoopbackAddress()));
    link = FlakyTcpProxy.to("127.0.0.1:" + server.getLocalPort());
    closer.register(link::close);
  }

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private Connection connect() throws IOException {
    Socket client =
        new Socket(
            InetAddress.getLoopbackAddress(), HostAndPort.fromString(link.endpoint()).getPort());
    Connection connection =
        new Connection(closer.register(client), closer.register(server.accept()));
    connection.timeToSend(new byte[1]);
    return connection;
  }

  @Test
  void addsLatencyWithoutLimitingThroughput() throws IOException {
    Connection connection = connect();
    link.setRoundTrip(Duration.ofMillis(400));
    byte[] data = new byte[1 << 20];
    new Random(1).nextBytes(data);

    // Delaying each piece in turn would take 25 s.
    assertThat(connection.timeToSend(data))
        .isBetween(Duration.ofMillis(200), Duration.ofSeconds(10));
  }

  @Test
  void limitsBandwidth() throws IOException {
    link.limitBandwidth(800_000);

    assertThat(connect().timeToSend(new byte[30_000])).isGreaterThan(Duration.ofMillis(250));
  }

  @Test
  void keepsDroppedConnectionSilentWhileNewOnesWork() throws IOException {
    Connection old = connect();
    link.dropConnectionsSilently();
    old.client().getOutputStream().write(1);
    old.client().close();

    connect();
    old.server().setSoTimeout(200);
    assertThatThrownBy(() -> old.server().getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void countsHttpRequestsByMethod() throws IOException {
    Connection connection = connect();
    for (String method : List.of("GET", "PUT", "GET")) {
      connection.timeToSend(
          (method + " /bucket/key HTTP/1.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    }

    assertThat(link.httpRequests()).isEqualTo(Map.of("GET", 2L, "PUT", 1L));
  }
}
