package io.lodestone.kubernetes.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.Retries;
import io.lodestone.kubernetes.codec.JsonTrees;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;

/**
 * Reads, creates and patches objects at an API server. Returns the refusal of one request as its
 * answer. Fails with a hint if the server cannot be reached, or refuses the credentials. Confined
 * to one thread.
 */
public final class ApiServerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(70);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);
  private static final int ATTEMPTS = 5;
  private static final int LARGEST_ANSWER_BYTES = 8 << 20;
  private static final Set<Integer> OVERLOADED = Set.of(429, 502, 503, 504);

  private final ApiConnection connection;
  private final String writeOptions;

  private ApiServerClient(ApiConnection connection, String writeOptions) {
    this.connection = connection;
    this.writeOptions = writeOptions;
  }

  /** Logs in, and checks that an API server answers. Writes with unknown fields will be refused. */
  public static ApiServerClient connect(Kubeconfig kubeconfig) {
    ApiServerClient client =
        new ApiServerClient(
            new ApiConnection(kubeconfig), "?fieldManager=lodestone&fieldValidation=Strict");
    ApiResponse versions = client.get("/api");
    if (!versions.body().has("versions")) {
      throw new LodestoneException(
          kubeconfig.server() + " does not respond like an API server: " + versions.message(),
          kubeconfig.hint());
    }
    return client;
  }

  /** A client whose writes the server checks, but does not store. */
  public ApiServerClient dryRun() {
    return new ApiServerClient(connection, writeOptions + "&dryRun=All");
  }

  public Kubeconfig kubeconfig() {
    return connection.kubeconfig();
  }

  public ApiResponse get(String path) {
    return send(request(path));
  }

  /** Reads an object again for as long as {@code isPremature} holds for the answer. */
  public ApiResponse get(String path, Predicate<ApiResponse> isPremature) {
    return repeat(request(path), isPremature);
  }

  /** Creates an object. Tries again for as long as {@code isPremature} holds for the answer. */
  public ApiResponse post(String path, ObjectNode object, Predicate<ApiResponse> isPremature) {
    return repeat(write("POST", path, "application/json", object), isPremature);
  }

  private ApiResponse repeat(HttpRequest.Builder request, Predicate<ApiResponse> isPremature) {
    ApiResponse response = send(request);
    while (isPremature.test(response)) {
      pause(FIRST_PAUSE);
      response = send(request);
    }
    return response;
  }

  public ApiResponse patch(String path, ObjectNode mergePatch) {
    return send(write("PATCH", path, "application/merge-patch+json", mergePatch));
  }

  private HttpRequest.Builder write(String method, String path, String type, ObjectNode body) {
    return request(path + writeOptions)
        .header("Content-Type", type)
        .method(method, HttpRequest.BodyPublishers.ofString(body.toString()));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(connection.kubeconfig().server() + path))
        .timeout(TIMEOUT)
        .header("Accept", "application/json")
        .header("User-Agent", "lodestone");
  }

  /** All requests can be repeated: a second creation finds that the object exists. */
  private ApiResponse send(HttpRequest.Builder request) {
    try {
      return Retries.get(
          Retries.<ApiResponse>upTo(ATTEMPTS)
              .handleResultIf(response -> OVERLOADED.contains(response.status()))
              .handle(IOException.class)
              .abortOn(e -> e instanceof SSLException || e instanceof HttpTimeoutException)
              .withBackoff(FIRST_PAUSE, LONGEST_PAUSE),
          () -> read(connection.send(request)));
    } catch (IOException e) {
      throw unreachable(e);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static ApiResponse read(HttpResponse<InputStream> response) throws IOException {
    try (InputStream in = response.body()) {
      ByteString body = ByteString.copyFrom(in.readNBytes(LARGEST_ANSWER_BYTES));
      boolean json = response.headers().firstValue("Content-Type").orElse("").contains("json");
      return new ApiResponse(
          response.statusCode(),
          json ? JsonTrees.objectAt(JsonTrees.parse(body)) : JsonTrees.object());
    }
  }

  private LodestoneException unreachable(IOException cause) {
    Kubeconfig kubeconfig = connection.kubeconfig();
    return new LodestoneException(
        "cannot reach the API server at " + kubeconfig.server() + ": " + FailureText.reason(cause),
        kubeconfig.hint() + "; then run this again to resume");
  }

  private static void pause(Duration time) {
    try {
      TimeUnit.NANOSECONDS.sleep(time.toNanos());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static LodestoneException interrupted() {
    Thread.currentThread().interrupt();
    return new LodestoneException("interrupted", "run this again to resume");
  }
}
