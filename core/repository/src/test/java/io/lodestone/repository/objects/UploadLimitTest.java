package io.lodestone.repository.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A proxy that refuses bodies above 1 MiB with a page of HTML, as nginx does by default. */
final class UploadLimitTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://bucket?region=us-east-1&endpoint=http://127.0.0.1:PORT",
        "minio://127.0.0.1:PORT/bucket?tls=false&region=us-east-1"
      })
  void namesLimitOfProxy(String address) throws IOException {
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", UploadLimitTest::answer);
    proxy.start();
    try (ObjectStore store =
        ObjectStores.open(
            address.replace("PORT", Integer.toString(proxy.getAddress().getPort())),
            new ObjectStoreCredentials("access", "secret"))) {
      assertThatThrownBy(() -> new ProbeObjects().requireLargeUpload(store))
          .hasMessageContaining("answered 413")
          .isInstanceOfSatisfying(
              RefusedStoreException.class,
              refusal -> assertThat(refusal.hint()).contains("size of uploads", "proxy-body-size"));
    } finally {
      proxy.stop(0);
    }
  }

  private static void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestBody().transferTo(OutputStream.nullOutputStream()) <= 1 << 20) {
        exchange.sendResponseHeaders(200, -1);
        return;
      }
      byte[] page =
          "<html><head><title>413 Request Entity Too Large</title></head><body><hr></body></html>"
              .getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/html");
      exchange.sendResponseHeaders(413, page.length);
      exchange.getResponseBody().write(page);
    }
  }
}
