package io.lodestone.repository.keys;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.OwnThread;
import io.lodestone.tls.ReloadingKeyManager;
import io.lodestone.tls.ReloadingTrustManager;
import io.lodestone.tls.TlsContexts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class VaultProxyTest {
  private final Map<String, String> environment = new HashMap<>(Map.of("VAULT_TOKEN", "token"));

  /** Holds Vault's port without listening, so that direct connections are refused. */
  private final Socket unreachable = new Socket();

  private ServerSocket proxy;

  @BeforeEach
  void bind() throws IOException {
    unreachable.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    proxy = new ServerSocket(0, 0, unreachable.getLocalAddress());
    proxy.setSoTimeout(20_000);
    environment.put("HTTPS_PROXY", "http://127.0.0.1:" + proxy.getLocalPort());
    environment.put("HTTP_PROXY", environment.get("HTTPS_PROXY"));
  }

  @AfterEach
  void close() throws IOException {
    unreachable.close();
    proxy.close();
  }

  @Test
  void tunnelsToServerThatCannotBeReachedDirectly(@TempDir Path folder) throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("ca", folder);
    CertificateAuthority.Identity vault = authority.issueForAddress("vault", "127.0.0.1");
    SSLContext tls =
        TlsContexts.of(
            Optional.of(new ReloadingKeyManager(vault.certificate(), vault.key())),
            new ReloadingTrustManager(authority.caFile()));
    environment.put("VAULT_CACERT", authority.caFile().toString());

    CompletableFuture<byte[]> secret = OwnThread.supply(() -> unwrap(""));

    try (Socket tunnel = proxy.accept()) {
      assertThat(respond(tunnel, "\r\n"))
          .startsWith("CONNECT 127.0.0.1:" + unreachable.getLocalPort() + " HTTP/1.1")
          .noneMatch(header -> header.contains("token"));
      try (Socket inner = tls.getSocketFactory().createSocket(tunnel, null, true)) {
        String body = "{\"data\":{\"plaintext\":\"AQID\"}}";
        assertThat(respond(inner, "Content-Length: " + body.length() + "\r\n\r\n" + body))
            .contains("X-Vault-Token: token");
        assertThat(secret.get()).containsExactly(1, 2, 3);
      }
    }
  }

  @Test
  void skipsProxyWithoutTls() {
    assertThatThrownBy(() -> unwrap("?tls=false"))
        .isInstanceOf(KeyServiceUnavailableException.class)
        .hasMessageNotContaining("PROXY");
  }

  @Test
  void skipsProxyForExemptHost() {
    environment.put("no_proxy", "other, 127.0.0.1");
    assertThatThrownBy(() -> unwrap(""))
        .isInstanceOf(KeyServiceUnavailableException.class)
        .hasMessageNotContaining("PROXY");
  }

  @Test
  void reportsMalformedProxyWithoutItsPassword() {
    environment.put("HTTPS_PROXY", "http://me:hunter2@127.0.0.1:99999");
    assertThatThrownBy(() -> unwrap(""))
        .isInstanceOf(KeyServiceUnavailableException.class)
        .hasMessageContaining("HTTPS_PROXY is not of the form")
        .hasMessageNotContaining("hunter2");
  }

  private byte[] unwrap(String query) {
    String address = "hcvault://127.0.0.1:" + unreachable.getLocalPort() + "/transit/keys/a";
    return WrappingKey.at(address + query, environment::get).unwrap(new byte[] {'x'});
  }

  /** Returns the head of the request. */
  private static List<String> respond(Socket socket, String rest) throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
    socket.getOutputStream().write(("HTTP/1.1 200 OK\r\n" + rest).getBytes(US_ASCII));
    return head;
  }
}
