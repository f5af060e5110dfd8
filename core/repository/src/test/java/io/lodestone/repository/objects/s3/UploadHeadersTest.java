package io.lodestone.repository.objects.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.repository.chain.LineageObjectNames;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UploadHeadersTest {
  private final BlockingQueue<Headers> received = new LinkedBlockingQueue<>();
  private HttpServer server;
  private String at;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            ByteStreams.exhaust(exchange.getRequestBody());
            received.add(exchange.getRequestHeaders());
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
    at = "127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private Headers upload(String address, String name) throws IOException {
    try (ObjectStore store =
        ObjectStores.open(
            address + "&region=us-east-1", new ObjectStoreCredentials("some", "some"))) {
      store.create(name, ByteString.copyFromUtf8("bytes"));
    }
    return received.remove();
  }

  @ParameterizedTest
  @CsvSource({"sse=kms, true", "sse=kms&sse-bucket-key=false,", "sse=s3,"})
  void asksForBucketKeyOnlyWithKms(String options, String expected) throws Exception {
    for (String address :
        List.of("s3://bucket/a?endpoint=http://" + at, "minio://" + at + "/bucket/a?tls=false")) {
      assertThat(
              upload(address + "&" + options, "name")
                  .getFirst("x-amz-server-side-encryption-bucket-key-enabled"))
          .isEqualTo(expected);
    }
  }

  @Test
  void namesAlgorithmOfChecksum() throws Exception {
    Headers headers = upload("s3://bucket/a?endpoint=http://" + at, "name");

    assertThat(headers.get("x-amz-sdk-checksum-algorithm")).containsExactly("CRC32");
    assertThat(headers).containsKey("X-amz-checksum-crc32").doesNotContainKey("X-amz-trailer");
  }

  @Test
  void sendsOnlyEntriesWithoutWaitingForConsent() throws Exception {
    String address = "s3://bucket/a?endpoint=http://" + at;
    assertThat(upload(address, new LineageObjectNames("a").entry(1)).getFirst("Expect")).isNull();
    assertThat(upload(address, "repository.json").getFirst("Expect")).isEqualTo("100-continue");
  }
}
