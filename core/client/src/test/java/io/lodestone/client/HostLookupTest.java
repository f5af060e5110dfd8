package io.lodestone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lodestone.api.LodestoneException;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class HostLookupTest {
  private static final String HOST = "loopback.alt";

  /** Found by the service loader. */
  public static final class Loopback implements HostLookup {
    @Override
    public List<InetAddress> find(String host) {
      return host.equals(HOST) ? List.of(InetAddress.getLoopbackAddress()) : List.of();
    }
  }

  @Test
  void resolvesHostForHttpClient() throws Exception {
    assertThat(HttpClientUrl.of(URI.create("http://" + HOST + ":2379")))
        .hasToString("http://127.0.0.1:2379");
  }

  @Test
  @Tag("slow")
  void verifiesCertificateAgainstNameBeforeHost(@TempDir Path folder) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("authority", folder);
    try (TlsEtcd etcd = TlsEtcd.start(EtcdRelease.of("3.5"), folder, authority.issueEc("server"));
        EtcdConnection right = connect(etcd, "server.test", authority);
        EtcdConnection wrong = connect(etcd, "other.test", authority)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptionsInstanceOf(LodestoneException.class)
          .until(() -> right.revision() > 0);

      assertThat(right.metrics().open(right.endpoints().get(0), "/version").getResponseCode())
          .isEqualTo(200);
      assertThatThrownBy(wrong::revision).hasMessageContaining("not valid for other.test");
    }
  }

  private static EtcdConnection connect(TlsEtcd etcd, String name, CertificateAuthority authority) {
    String address = etcd.address().replace("127.0.0.1", name + HostLookup.AT + HOST);
    return EtcdConnection.open(
        ClientOptions.of("https://" + address).withTls(TlsOptions.trusting(authority.caFile())));
  }
}
