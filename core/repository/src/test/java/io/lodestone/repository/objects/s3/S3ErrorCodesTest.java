package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.objects.RefusedStoreException;
import io.lodestone.repository.objects.UnreachableStoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a request that S3 refuses: by its code, with both clients alike. */
final class S3ErrorCodesTest {
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer server;
  private volatile int status;
  private volatile String code = "";

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    requests.incrementAndGet();
    if (refusals.getAndDecrement() <= 0) {
      exchange.getResponseHeaders().set("ETag", "\"0123456789abcdef0123456789abcdef\"");
      exchange.sendResponseHeaders(200, -1);
    } else {
      byte[] body =
          ("<Error><Code>" + code + "</Code><Message>no</Message></Error>").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/xml");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
    exchange.close();
  }

  private ObjectStore open(String kind) {
    int port = server.getAddress().getPort();
    String address =
        kind.equals("s3")
            ? "s3://bucket?endpoint=http://127.0.0.1:" + port
            : "minio://127.0.0.1:" + port + "/bucket?tls=false&region=us-east-1";
    return ObjectStores.open(address, new ObjectStoreCredentials("access", "secret"));
  }

  private static Stream<Arguments> withBoth(Object[]... codes) {
    List<Arguments> all = new ArrayList<>();
    for (Object[] one : codes) {
      all.add(Arguments.of("s3", one[0], one[1]));
      all.add(Arguments.of("minio", one[0], one[1]));
    }
    return all.stream();
  }

  static Stream<Arguments> passing() {
    return withBoth(
        new Object[] {400, "RequestTimeout"},
        new Object[] {400, "IncompleteBody"},
        new Object[] {400, "BadDigest"},
        new Object[] {403, "RequestTimeTooSkewed"},
        new Object[] {409, "ConditionalRequestConflict"},
        new Object[] {409, "OperationAborted"},
        new Object[] {500, "InternalError"});
  }

  /** Whether the client itself tries again or leaves that to its caller. */
  @ParameterizedTest
  @MethodSource("passing")
  void whatPassesIsTriedAgain(String kind, int withStatus, String withCode) throws Exception {
    status = withStatus;
    code = withCode;
    refusals.set(1);
    try (ObjectStore store = open(kind)) {
      boolean atOnce = created(store);
      assertThat(atOnce || created(store)).isTrue();
    }
    assertThat(requests).hasValue(2);
  }

  private static boolean created(ObjectStore store) throws IOException {
    try {
      return store.create("name", ByteString.copyFromUtf8("bytes"));
    } catch (UnreachableStoreException e) {
      return false;
    }
  }

  static Stream<Arguments> lasting() {
    return withBoth(
        new Object[] {501, "NotImplemented"},
        new Object[] {501, "XNotImplemented"},
        new Object[] {409, "ExistingObjectIsDirectory"},
        new Object[] {403, "AccessDenied"},
        new Object[] {403, "InvalidObjectState"},
        new Object[] {400, "AuthorizationHeaderMalformed"},
        new Object[] {409, "InvalidBucketState"});
  }

  @ParameterizedTest
  @MethodSource("lasting")
  void whatStaysIsSaidAtOnce(String kind, int withStatus, String withCode) throws Exception {
    status = withStatus;
    code = withCode;
    refusals.set(Integer.MAX_VALUE);
    try (ObjectStore store = open(kind)) {
      assertThatThrownBy(() -> store.create("name", ByteString.copyFromUtf8("bytes")))
          .isInstanceOf(RefusedStoreException.class)
          .hasMessageContaining(withCode);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "minio"})
  void anObjectThatExistsIsNoFailure(String kind) throws Exception {
    status = 412;
    code = "PreconditionFailed";
    refusals.set(1);
    try (ObjectStore store = open(kind)) {
      assertThat(created(store)).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "400, XAmzContentSHA256Mismatch",
    "400, BadDigest",
    "500, InternalError",
    "501, ''",
    "505, ''",
    "507, ''",
    "409, Unknown",
    "307, ''",
    "200, ''"
  })
  void doesNotAdviseWaitingForErrorThatMayLast(int withStatus, String withCode) {
    assertThat(S3Failures.refused("write", withStatus, withCode, new IOException()).hint())
        .doesNotContain("wait");
  }

  @Test
  void throttlingHasManyNames() {
    for (String name : List.of("Throttling", "ThrottlingException", "KMS.ThrottlingException")) {
      assertThat(S3Failures.refused("write", 400, name, new IOException()))
          .isInstanceOf(UnreachableStoreException.class);
    }
  }
}
