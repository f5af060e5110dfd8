package io.lodestone.repository.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class FallbackProxySelectorTest {
  @Test
  void bypassesProxyForServerThatWasReachedDirectly() throws Exception {
    Map<String, String> environment = Map.of("HTTP_PROXY", "http://ann:secret@127.0.0.1:3128");
    FallbackProxySelector selector = new FallbackProxySelector(environment);
    URI uri;
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      uri = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/a");
      assertThat(selector.select(uri)).containsExactly(Proxy.NO_PROXY);
    }

    assertThat(selector.select(uri.resolve("/b?c"))).containsExactly(Proxy.NO_PROXY);
    assertThat(selector.authorization(uri)).isEmpty();
    assertThat(new FallbackProxySelector(environment).authorization(uri))
        .contains("Basic YW5uOnNlY3JldA==");
  }
}
