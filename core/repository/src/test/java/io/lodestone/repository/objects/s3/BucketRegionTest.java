package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsRegionProvider;

/** A server whose region has a name of its own, and refuses what is signed for another. */
final class BucketRegionTest {
  private static final String REGION = "garden-north";

  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", BucketRegionTest::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    String signed = exchange.getRequestHeaders().getFirst("Authorization");
    if ("location=".equals(exchange.getRequestURI().getQuery())) {
      answer(exchange, 200, "<LocationConstraint>" + REGION + "</LocationConstraint>");
    } else if (signed.contains("/" + REGION + "/s3/")) {
      exchange.getResponseHeaders().set("ETag", "\"0123456789abcdef0123456789abcdef\"");
      exchange.getResponseHeaders().set("Content-Length", "0");
      exchange.getResponseHeaders().set("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT");
      exchange.sendResponseHeaders(200, -1);
    } else if (exchange.getRequestURI().getPath().contains("amazon")) {
      redirect(exchange);
    } else {
      String why = "the region is wrong; expecting '" + REGION + "'";
      String code = "<Code>AuthorizationHeaderMalformed</Code>";
      answer(exchange, 400, "<Error>" + code + "<Message>" + why + "</Message></Error>");
    }
    exchange.close();
  }

  /** Answers as Amazon does at the endpoint of another region. */
  private static void redirect(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().set("x-amz-bucket-region", REGION);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(301, -1);
    } else {
      answer(
          exchange,
          301,
          "<Error><Code>PermanentRedirect</Code><Message>Use another endpoint.</Message></Error>");
    }
  }

  private static void answer(HttpExchange exchange, int status, String xml) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/xml");
    exchange.sendResponseHeaders(status, xml.length());
    exchange.getResponseBody().write(xml.getBytes(UTF_8));
  }

  private ObjectStore open(String kind, String region) {
    int port = server.getAddress().getPort();
    String address =
        kind.equals("s3")
            ? "s3://bucket?endpoint=http://127.0.0.1:" + port
            : "minio://127.0.0.1:" + port + "/bucket?tls=false";
    return ObjectStores.open(address + region, new ObjectStoreCredentials("access", "secret"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void aRegionThatNobodyNamedIsFound(String kind) throws Exception {
    try (ObjectStore store = open(kind, "")) {
      assertThat(store.create("name", ByteString.copyFromUtf8("bytes"))).isTrue();
      store.overwrite("name", ByteString.EMPTY);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void correctsWrongRegionInAddress(String kind) throws Exception {
    try (ObjectStore store = open(kind, "&region=eu-west-1")) {
      assertThat(store.create("name", ByteString.EMPTY)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void aRedirectToTheRegionIsFollowedWithOrWithoutABody(String kind) throws Exception {
    try (ObjectStore writer = open(kind, "");
        ObjectStore reader = open(kind, "")) {
      assertThat(writer.create("amazon", ByteString.EMPTY)).isTrue();
      assertThat(reader.size("amazon")).hasValue(0);
    }
  }

  @Test
  void followsRedirectFromRegionInAddress() throws Exception {
    try (ObjectStore store = open("s3", "&region=eu-west-1")) {
      assertThat(store.size("amazon")).hasValue(0);
    }
  }

  @Test
  void aMachineWithoutARegionBeginsWithTheUsualOne() {
    BucketAddress address = BucketAddress.ofS3("s3://backups/prod");
    AwsRegionProvider none =
        () -> {
          throw SdkClientException.create("Unable to load region");
        };

    assertThat(S3ObjectStore.firstRegion(address, none)).isEqualTo("us-east-1");
    assertThat(S3ObjectStore.firstRegion(address, () -> Region.EU_WEST_1)).isEqualTo("eu-west-1");
  }
}
