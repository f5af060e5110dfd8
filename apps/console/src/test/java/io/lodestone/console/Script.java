package io.lodestone.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lodestone.console.text.Link;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** Uses a console over HTTP, as a script with a jar of cookies does. */
final class Script {
  private final URI console;
  private final HttpClient http;
  private final Map<String, String> headers = new HashMap<>();

  Script(URI console) {
    this(console, HttpClient.newBuilder());
  }

  Script(URI console, HttpClient.Builder builder) {
    this.console = console;
    this.http =
        builder.version(HttpClient.Version.HTTP_1_1).cookieHandler(new CookieManager()).build();
  }

  /** Logs in by a link, and sends the session's token from then on. */
  static Script loggedIn(URI link) throws IOException, InterruptedException {
    Script script = new Script(link);
    assertThat(script.get(link.toString()).statusCode()).isEqualTo(303);
    return script.with("X-CSRF-Token", script.json("/session").path("csrfToken").asText());
  }

  Script with(String header, String value) {
    headers.put(header, value);
    return this;
  }

  Script as(String user, String password) {
    return with(
        "Authorization",
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(console.resolve(path)));
  }

  HttpResponse<String> post(String path, Map<String, String> form)
      throws IOException, InterruptedException {
    String body = new Link("", form).href().replaceFirst("^\\?", "");
    return send(
        HttpRequest.newBuilder(console.resolve(path))
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  /** The answer of a route of the API, which must succeed. */
  JsonNode json(String path) throws IOException, InterruptedException {
    HttpResponse<String> answer = get("/api/v1" + path);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return parse(answer);
  }

  static JsonNode parse(HttpResponse<String> answer) throws IOException {
    return new ObjectMapper().readTree(answer.body());
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    headers.forEach(request::header);
    return http.send(request.timeout(Stage.PATIENCE).build(), HttpResponse.BodyHandlers.ofString());
  }
}
