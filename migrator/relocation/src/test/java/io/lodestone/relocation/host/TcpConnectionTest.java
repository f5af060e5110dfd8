package io.lodestone.relocation.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class TcpConnectionTest {
  @Test
  void matchesBothEndsAcrossAddressFamilies() {
    List<TcpConnection> found =
        TcpConnection.parse(
            """
        Recv-Q Send-Q Local Address:Port Peer Address:Port Process
        0      0      192.0.2.11:2379 192.0.2.12:40000 users:(("etcd",pid=7,fd=9))
        0      12     [::ffff:192.0.2.12]:40000 [::ffff:192.0.2.11]:2379  users:(("my app",pid=8,fd=3),("sh",pid=7,fd=3))
        0      0      [2001:db8::1]:2379 [2001:db8::2]:40000
        """,
            Set.of(7L));

    assertThat(found).map(TcpConnection::program).containsExactly("etcd", "my app", "");
    assertThat(found).map(TcpConnection::managed).containsExactly(true, false, false);
    assertThat(found).filteredOn(found.get(0)::isOtherEndOf).containsExactly(found.get(1));
    assertThat(found.get(2).remoteAddress()).isEqualTo("[2001:db8::2]");
  }
}
