package io.lodestone.repository.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.repository.objects.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Answers on loopback as the documents of a service say that it does, which cannot be run here: one
 * bucket in memory, and the service's own condition for creating an object. Signatures are not
 * verified. Thread-safe.
 */
final class ImitatedService implements AutoCloseable {
  static final String BUCKET = "backups";

  private static final String MODIFIED =
      "<LastModified>2026-12-24T12:00:00.000Z</LastModified></Contents>";

  private final S3Dialect dialect;
  private final ConcurrentNavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final AtomicInteger wholeObjects = new AtomicInteger();
  private volatile String login = "GOOG4-HMAC-SHA256 Credential=access/";
  private volatile Optional<String> denial = Optional.empty();
  private volatile boolean versioned;
  private volatile boolean ignoresRanges;
  private volatile Optional<String> lastKmsKey = Optional.empty();

  ImitatedService(S3Dialect dialect) throws IOException {
    this.dialect = dialect;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  /** From now on the bucket keeps versions, and Alibaba's and Tencent's condition has no effect. */
  void keepVersions() {
    versioned = true;
  }

  /** From now on Google takes only this token. */
  void requireToken(String token) {
    login = "Bearer " + token;
  }

  /** From now on every request is denied, for a reason that is given as Google gives it. */
  void deny(String details) {
    denial = Optional.of(details);
  }

  /** From now on every read is answered with the whole object. */
  void ignoreRanges() {
    ignoresRanges = true;
  }

  /** How many reads were answered with the whole object instead of their range. */
  int wholeObjectsSent() {
    return wholeObjects.get();
  }

  /** The key of Google's key service that the last write has named. */
  Optional<String> lastKmsKey() {
    return lastKmsKey;
  }

  /** An address that names no dialect. */
  String address() {
    return "s3://" + BUCKET + "/prod?endpoint=http://127.0.0.1:" + server.getAddress().getPort();
  }

  ObjectStore open(String client) {
    String place = "127.0.0.1:" + server.getAddress().getPort();
    String name = dialect.name().toLowerCase(Locale.ROOT);
    String address =
        client.equals("s3")
            ? "s3://" + BUCKET + "/prod?endpoint=http://" + place + "&dialect=" + name
            : "minio://" + place + "/" + BUCKET + "/prod?tls=false&dialect=" + name;
    return ObjectStores.open(address, new ObjectStoreCredentials("access", "secret"));
  }

  private void answer(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    String path = exchange.getRequestURI().getPath();
    String key = path.substring(Math.min(path.length(), BUCKET.length() + 2));
    try (exchange) {
      if (dialect == S3Dialect.GCS && !isGoogles(exchange.getRequestHeaders(), body)) {
        refuse(exchange, 400, "InvalidArgument");
      } else if (denial.isPresent()) {
        refuse(exchange, 403, "AccessDenied", "<Details>" + denial.get() + "</Details>");
      } else if (key.isEmpty()) {
        list(exchange, parameters(exchange.getRequestURI().getRawQuery()));
      } else {
        switch (exchange.getRequestMethod()) {
          case "PUT" -> put(exchange, key, body);
          case "DELETE" -> delete(exchange, key);
          default -> get(exchange, key);
        }
      }
    }
  }

  /** "Requests cannot specify both x-amz and x-goog headers", and what has arrived is compared. */
  private boolean isGoogles(Headers headers, byte[] body) {
    boolean amazon =
        headers.keySet().stream().anyMatch(name -> name.toLowerCase(Locale.ROOT).contains("amz-"));
    String sum = headers.getFirst("Content-MD5");
    return !amazon
        && headers.getFirst("Authorization").startsWith(login)
        && (sum == null || sum.equals(Base64.getEncoder().encodeToString(md5(body))));
  }

  @SuppressWarnings("deprecation") // as the services have it
  private static byte[] md5(byte[] body) {
    return Hashing.md5().hashBytes(body).asBytes();
  }

  private void put(HttpExchange exchange, String key, byte[] body) throws IOException {
    Headers headers = exchange.getRequestHeaders();
    if (dialect == S3Dialect.OSS && headers.containsKey("If-None-Match")) {
      refuse(exchange, 400, "NotImplemented");
      return;
    }
    lastKmsKey = Optional.ofNullable(headers.getFirst("x-goog-encryption-kms-key-name"));
    boolean once = dialect.value().equals(headers.getFirst(dialect.header()));
    boolean counts = once && !(versioned && dialect != S3Dialect.GCS);
    if (counts && objects.putIfAbsent(key, body) != null) {
      boolean google = dialect == S3Dialect.GCS;
      refuse(exchange, google ? 412 : 409, google ? "PreconditionFailed" : "FileAlreadyExists");
      return;
    }
    if (!counts) {
      objects.put(key, body);
    }
    exchange
        .getResponseHeaders()
        .set("ETag", "\"" + Hashing.sha256().hashBytes(body).toString().substring(32) + "\"");
    exchange.sendResponseHeaders(200, -1);
  }

  private void delete(HttpExchange exchange, String key) throws IOException {
    if (objects.remove(key) == null && dialect == S3Dialect.GCS) {
      refuse(exchange, 404, "NoSuchKey");
    } else {
      exchange.sendResponseHeaders(204, -1);
    }
  }

  private void get(HttpExchange exchange, String key) throws IOException {
    byte[] found = objects.get(key);
    if (found == null) {
      refuse(exchange, 404, "NoSuchKey");
      return;
    }
    Headers answer = exchange.getResponseHeaders();
    answer.set("Last-Modified", "Thu, 24 Dec 2026 12:00:00 GMT");
    answer.set("ETag", "\"0123456789abcdef0123456789abcdef\"");
    if (exchange.getRequestMethod().equals("HEAD")) {
      answer.set("Content-Length", Integer.toString(found.length));
      exchange.sendResponseHeaders(200, -1);
      return;
    }
    String[] range = exchange.getRequestHeaders().getFirst("Range").substring(6).split("-", 2);
    int from = Integer.parseInt(range[0]);
    int to = (int) Math.min(found.length, Long.parseLong(range[1]) + 1);
    boolean standard =
        "standard".equals(exchange.getRequestHeaders().getFirst("x-oss-range-behavior"));
    if (ignoresRanges
        || (dialect == S3Dialect.OSS && !standard && Long.parseLong(range[1]) >= found.length)) {
      wholeObjects.incrementAndGet();
      exchange.sendResponseHeaders(200, found.length == 0 ? -1 : found.length);
      exchange.getResponseBody().write(found);
      return;
    }
    if (from >= found.length) {
      refuse(exchange, 416, "InvalidRange");
      return;
    }
    answer.set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + found.length);
    exchange.sendResponseHeaders(206, to - from);
    exchange.getResponseBody().write(found, from, to - from);
  }

  private void list(HttpExchange exchange, Map<String, String> asked) throws IOException {
    String prefix = asked.getOrDefault("prefix", "");
    String after = asked.getOrDefault("continuation-token", asked.getOrDefault("start-after", ""));
    int most = Integer.parseInt(asked.getOrDefault("max-keys", "1000"));
    List<String> names =
        objects.tailMap(after, false).keySet().stream()
            .filter(name -> name.startsWith(prefix))
            .limit(most + 1L)
            .toList();
    StringBuilder xml =
        new StringBuilder("<ListBucketResult><Name>backups</Name><EncodingType>url</EncodingType>");
    boolean more = names.size() > most;
    for (String name : names.subList(0, Math.min(most, names.size()))) {
      xml.append("<Contents><Key>").append(URLEncoder.encode(name, UTF_8)).append("</Key><Size>");
      xml.append(objects.get(name).length).append("</Size>").append(MODIFIED);
    }
    xml.append("<IsTruncated>").append(more).append("</IsTruncated>");
    if (more) {
      xml.append("<NextContinuationToken>").append(names.get(most - 1));
      xml.append("</NextContinuationToken>");
    }
    write(exchange, 200, xml.append("</ListBucketResult>").toString());
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : String.valueOf(query).split("&", -1)) {
      String[] parts = (pair + "=").split("=", 3);
      parameters.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
    }
    return parameters;
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    refuse(exchange, status, code, "");
  }

  private static void refuse(HttpExchange exchange, int status, String code, String more)
      throws IOException {
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
    } else {
      write(
          exchange,
          status,
          "<Error><Code>" + code + "</Code><Message>no</Message>" + more + "</Error>");
    }
  }

  private static void write(HttpExchange exchange, int status, String xml) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/xml");
    byte[] bytes = xml.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
