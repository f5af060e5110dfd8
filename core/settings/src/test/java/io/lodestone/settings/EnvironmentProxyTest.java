package io.lodestone.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullMarked
final class EnvironmentProxyTest {
  private static Optional<HttpProxy> find(String proxy, String exempt, String host) {
    return new EnvironmentProxy(Map.of("HTTPS_PROXY", proxy, "NO_PROXY", exempt)::get)
        .find(URI.create("https://" + host + ":9/path"));
  }

  @ParameterizedTest
  @CsvSource({"ann:p%40ss, p@ss", "ann:p@s:s, p@s:s", "ann:1+1%, 1+1%", "ann, ''"})
  void readsLoginAndHidesPassword(String userInfo, String password) {
    HttpProxy proxy = find("http://" + userInfo + "@proxy:3128/", "", "host").orElseThrow();

    assertThat(proxy.login()).contains(new HttpProxy.Login("ann", password));
    assertThat(proxy.address()).isEqualTo(InetSocketAddress.createUnresolved("proxy", 3128));
    assertThat(proxy.toString()).contains("[ann:***]");
  }

  @ParameterizedTest
  @CsvSource({
    "*, a.b, true",
    ".b, a.b, true",
    "*.B, a.b, true",
    "b, ab, false",
    "a.b, axb, false",
    "10.*, 10.0.0.1, true",
    "my_minio, my_minio, true",
    "[::1], [::1], true",
    "::1, [0:0::1], true",
    "'a, 10.0.0.0/8', 10.255.0.20, true",
    "10.0.0.0/8, 11.0.0.1, false",
    "172.16.0.0/12, 172.31.255.255, true",
    "172.16.0.0/12, 172.32.0.0, false",
    "10.1.2.3/16, 10.1.9.9, true",
    "10.0.0.1/32, 10.0.0.2, false",
    "0.0.0.0/0, 192.0.2.1, true",
    "0.0.0.0/0, [fd00::1], false",
    "127.0.0.0/8, localhost, false",
    "10.0.0.0/8, 10.0.0.1.example, false",
    "10.0.0.0/33, 10.0.0.0, false",
    "300.0.0.0/8, 44.0.0.1, false",
    "FD00::/8, [fd12::1], true",
    "fd00::/8, [fe00::1], false",
    ":::/8, [::1], false"
  })
  void matchesExemptHosts(String exempt, String host, boolean isExempt) {
    assertThat(find("proxy:3128", exempt, host).isEmpty()).isEqualTo(isExempt);
  }

  @Test
  void refusesPasswordThatIsMeantForTls() {
    assertThatThrownBy(() -> find("https://ann:secret@proxy:443", "", "host"))
        .hasMessageContaining("without TLS")
        .hasMessageNotContaining("secret");
    assertThat(find("https://ann:secret@proxy:443", "host", "host")).isEmpty();
    assertThat(find("https://proxy:3128", "", "host")).isPresent();
  }

  @Test
  void acceptsAnyEncodedPasswordAndAnyExemptions() {
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      String text = new String(random.ints(8, '!', 0x100).toArray(), 0, 8);
      String url = "http://ann:" + URLEncoder.encode(text, StandardCharsets.UTF_8) + "@proxy";

      assertThat(find(url, "q" + text.replace(",", ""), "host").flatMap(HttpProxy::login))
          .as(text)
          .contains(new HttpProxy.Login("ann", text));
    }
  }
}
