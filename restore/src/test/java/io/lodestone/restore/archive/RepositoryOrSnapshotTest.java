package io.lodestone.restore.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.api.Consent;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.restore.Restore;
import io.lodestone.restore.RestoreSource;
import io.lodestone.restore.RestoreTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tells repositories from snapshots in a bucket. The bucket is imitated, to count requests, and
 * since S3Proxy answers 500 for a name below an object, which is retried for many seconds.
 */
final class RepositoryOrSnapshotTest {
  private static final ObjectStoreCredentials KEYS = new ObjectStoreCredentials("user", "secret");

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private Map<String, byte[]> objects;
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    objects =
        Map.of(
            "/bucket/k3s/last.zip", SnapshotArchiveTest.fixture("k3s.zip"),
            "/bucket/prod/repository.json",
                "{\"format\":\"lodestone-repository\",\"version\":2}".getBytes(UTF_8));
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.add(exchange.getRequestMethod() + " " + path);
    int status = objects.containsKey(path) ? 200 : 404;
    byte[] body =
        objects.getOrDefault(path, "<Error><Code>NoSuchKey</Code></Error>".getBytes(UTF_8));
    try (exchange) {
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
        exchange.sendResponseHeaders(status, -1);
      } else {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private String address(String path) {
    return "s3://bucket/"
        + path
        + "?region=us-east-1&endpoint=http://127.0.0.1:"
        + server.getAddress().getPort();
  }

  @Test
  void aRepositoryCostsNoExtraRequest() throws IOException {
    RepositoryOrSnapshot.at(address("prod")).withCredentials(KEYS).openToRead().close();
    assertThat(requests).containsExactly("GET /bucket/prod/repository.json");
  }

  @Test
  void aSnapshotIsReadAsATemporaryRepository() throws IOException {
    RepositoryOrSnapshot opener =
        RepositoryOrSnapshot.at(address("k3s/last.zip"))
            .withCredentials(KEYS)
            .withArchives(archive -> archive.unpackingIn(folder));
    try (Repository repository = opener.openToRead()) {
      assertThat(RepositoryDescriber.describe(repository).location())
          .isEqualTo("s3://bucket/k3s/last.zip");
      assertThat(new RepositorySource(repository, repository.lineages().get(0)).revision())
          .isEqualTo(6);
    }
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void noRepositoryIsCreatedBelowASnapshot() {
    assertThatThrownBy(
            () ->
                RepositoryOrSnapshot.at(address("k3s/last.zip"))
                    .withCredentials(KEYS)
                    .toWrite(EncryptionRule.BUCKETS)
                    .openOrCreate(Consent.NONE))
        .isInstanceOf(NotARepositoryException.class);
    assertThat(requests).noneMatch(request -> request.startsWith("PUT"));
  }

  @Test
  void aRestoreTakesASnapshotForItsRepository() throws Exception {
    Restore restore =
        Restore.from(RestoreSource.repository(address("k3s/last.zip")).withCredentials(KEYS));
    assertThat(restore.members()).extracting(MemberSpec::name).containsExactly("default");
    assertThat(
            restore
                .into(RestoreTarget.snapshotFile(folder.resolve("out.db")))
                .resumable()
                .run()
                .revision())
        .isEqualTo(6);
    assertThat(folder.resolve(".out.db.download")).doesNotExist();
  }
}
