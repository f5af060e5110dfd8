package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.CertificateAuthority.Identity;
import io.lodestone.tls.ReloadingKeyManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A server with TLS that rejects unsigned payloads, or checksums other than MD5. None that we can
 * run does.
 */
final class S3UploadsTest {
  private static final ByteString BYTES = ByteString.copyFromUtf8("bytes");

  private final List<Headers> received = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "403, SignatureDoesNotMatch, s3, If-None-Match",
    "501, NotImplemented, s3, If-None-Match",
    "400, InvalidArgument, oss, x-oss-forbid-overwrite"
  })
  void switchesToSignedPayloadAndKeepsCondition(
      int status, String code, String dialect, String condition, @TempDir Path folder)
      throws Exception {
    CertificateAuthority authority = CertificateAuthority.named("test", folder);
    HttpsServer server = listen(authority.issueEc("server"));
    server.createContext("/", exchange -> answer(exchange, status, code));
    server.start();
    String address =
        "s3://bucket?region=auto&dialect="
            + dialect
            + "&cacert="
            + authority.caFile()
            + "&endpoint=https://127.0.0.1:"
            + server.getAddress().getPort();
    try (ObjectStore store =
        ObjectStores.open(address, new ObjectStoreCredentials("some", "some"))) {
      assertThat(store.create("first", BYTES)).isTrue();
      assertThat(store.create("second", BYTES)).isTrue();
    } finally {
      server.stop(0);
    }

    assertThat(received).hasSize(3).allMatch(headers -> headers.containsKey(condition));
    assertThat(received.get(0).getFirst("x-amz-content-sha256")).isEqualTo("UNSIGNED-PAYLOAD");
    assertThat(received.get(0).getFirst("Content-Type")).isEqualTo("application/octet-stream");
    assertThat(received.get(2).getFirst("Content-MD5")).isEqualTo("SzpiGLs+OnMD6KFxpg/Pkg==");
  }

  private static HttpsServer listen(Identity identity) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        new KeyManager[] {new ReloadingKeyManager(identity.certificate(), identity.key())},
        null,
        null);
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return server;
  }

  private void answer(HttpExchange exchange, int status, String code) throws IOException {
    try (exchange) {
      String hash = Hashing.sha256().hashBytes(exchange.getRequestBody().readAllBytes()).toString();
      Headers headers = exchange.getRequestHeaders();
      received.add(headers);
      if (hash.equals(headers.getFirst("x-amz-content-sha256"))
          && headers.keySet().stream().noneMatch(name -> name.contains("checksum"))) {
        exchange.sendResponseHeaders(200, -1);
        return;
      }
      byte[] error = ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8);
      exchange.sendResponseHeaders(status, error.length);
      exchange.getResponseBody().write(error);
    }
  }
}
