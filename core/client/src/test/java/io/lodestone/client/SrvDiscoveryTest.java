package io.lodestone.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Discovery by a name server on loopback that knows one name. */
final class SrvDiscoveryTest {
  private static final int HEADER_BYTES = 12;

  @AutoClose private DatagramSocket socket;
  private SrvDiscovery discovery;

  @BeforeEach
  void serve() throws IOException {
    socket = new DatagramSocket(0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    discovery = new SrvDiscovery("dns://127.0.0.1:" + socket.getLocalPort());
    // Each test asks for the records with TLS, and for those without.
    new Thread(new FutureTask<>(() -> List.of(answer(), answer())), "dns").start();
  }

  private DatagramPacket answer() throws IOException {
    DatagramPacket query = new DatagramPacket(new byte[512], 512);
    socket.receive(query);
    boolean known =
        new String(query.getData(), ISO_8859_1)
            .startsWith("\025_etcd-client-ssl-prod\004_tcp\004test\000", HEADER_BYTES);
    ByteBuffer answer = ByteBuffer.wrap(query.getData()).position(query.getLength());
    answer.putShort(2, (short) (known ? 0x8180 : 0x8183)).putShort(6, (short) (known ? 2 : 0));
    for (int priority = 2; known && priority > 0; priority--) {
      byte[] host = ("\002m" + priority + "\004test\000").getBytes(ISO_8859_1);
      answer
          .put(HexFormat.of().parseHex("c00c002100010000003c"))
          .putShort((short) (6 + host.length))
          .putShort((short) priority)
          .putShort((short) 0)
          .putShort((short) 2379)
          .put(host);
    }
    query.setLength(answer.position());
    socket.send(query);
    return query;
  }

  @Test
  void membersComeByPriority() {
    assertThat(discovery.clientUrls("test", "prod"))
        .containsExactly("https://m1.test:2379", "https://m2.test:2379");
  }

  @Test
  void aDomainWithoutRecordsIsAFailureThatNamesThem() {
    assertThatThrownBy(() -> discovery.clientUrls("test", ""))
        .hasMessageContainingAll("_etcd-client-ssl._tcp.test", "_etcd-client._tcp.test");
  }
}
