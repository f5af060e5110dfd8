package io.lodestone.migrate.v2;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.HttpClientUrl;
import io.lodestone.client.TlsOptions;
import io.lodestone.json.JsonMappers;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.LoggerFactory;

/**
 * Reads a tree of keys by etcd's v2 API ({@code GET /v2/keys}), with a quorum. etcd hides nodes
 * whose names begin with an underscore from listings. Such a node is read only if the requested
 * path names it.
 */
final class V2Reader {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String INDEX = "X-Etcd-Index";
  private static final int FOUND = 200;

  private final HttpClient client;
  private final ObjectMapper json = JsonMappers.plain();
  private final List<URI> members;
  private volatile Optional<String> awaited = Optional.empty();

  /**
   * @param members client URLs
   */
  V2Reader(List<URI> members, TlsOptions tls) {
    this.members = List.copyOf(members);
    HttpClient.Builder http = HttpClient.newBuilder().connectTimeout(TIMEOUT);
    this.client =
        (tls.hasSettings()
                ? http.version(HttpClient.Version.HTTP_1_1).sslContext(tls.toSslContext())
                : http)
            .build();
  }

  /** What a read waits for, with the last error. May be called from any thread. */
  Optional<String> awaited() {
    return awaited;
  }

  /** Whether a member answers at all, with whatever status. */
  boolean isAnswered() throws InterruptedException {
    for (URI member : members) {
      try {
        HttpRequest request =
            HttpRequest.newBuilder(HttpClientUrl.of(member).resolve("/version"))
                .timeout(TIMEOUT)
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode() > 0;
      } catch (IOException e) {
        LoggerFactory.getLogger(V2Reader.class)
            .atDebug()
            .setCause(e)
            .log("a member does not answer");
      }
    }
    return false;
  }

  /**
   * Reads the tree below {@code path}, without {@code path} itself, from the first member that
   * responds.
   */
  V2Tree read(String path) throws InterruptedException {
    IOException last = new IOException("no endpoint was given");
    String error = "";
    for (URI member : members) {
      awaited = Optional.of("the v2 keys of " + member + error);
      try {
        return read(member, path);
      } catch (IOException e) {
        last = e;
        error = "; last error: " + FailureText.reason(e);
      } finally {
        awaited = Optional.empty();
      }
    }
    throw new LodestoneException(
        "cannot read v2 keys from any member: " + last,
        "use the client URLs of running members, such as http://10.0.0.1:2379",
        last);
  }

  private V2Tree read(URI member, String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(address(member, path)).timeout(TIMEOUT).build();
    HttpResponse<String> answer = client.send(request, BodyHandlers.ofString());
    Optional<String> index = answer.headers().firstValue(INDEX);
    if (answer.statusCode() != FOUND || index.isEmpty()) {
      throw new LodestoneException(
          member
              + " responded with "
              + answer.statusCode()
              + " to "
              + path
              + ": "
              + answer.body().strip(),
          "start etcd with --enable-v2, and specify a directory that exists");
    }
    List<V2Entry> entries = new ArrayList<>();
    addBelow(json.readTree(answer.body()).path("node"), OptionalLong.empty(), entries);
    return new V2Tree(Long.parseLong(index.get()), entries);
  }

  private static URI address(URI member, String path) throws IOException {
    URI at = HttpClientUrl.of(member);
    try {
      return new URI(
          at.getScheme(),
          at.getUserInfo(),
          at.getHost(),
          at.getPort(),
          "/v2/keys" + path,
          "recursive=true&sorted=true&quorum=true",
          null);
    } catch (URISyntaxException e) {
      throw new LodestoneException("not a v2 key path: " + path, "begin it with a slash", e);
    }
  }

  private static void addBelow(JsonNode directory, OptionalLong above, List<V2Entry> entries) {
    OptionalLong ttl = sooner(directory, above);
    for (JsonNode node : directory.path("nodes")) {
      OptionalLong own = sooner(node, ttl);
      Optional<String> value =
          node.path("dir").asBoolean()
              ? Optional.empty()
              : Optional.of(node.path("value").asText());
      entries.add(new V2Entry(node.path("key").asText(), value, own));
      addBelow(node, own, entries);
    }
  }

  private static OptionalLong sooner(JsonNode node, OptionalLong above) {
    if (!node.has("ttl")) {
      return above;
    }
    long own = node.path("ttl").asLong();
    return OptionalLong.of(above.isPresent() ? Math.min(own, above.getAsLong()) : own);
  }
}
