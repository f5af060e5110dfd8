package io.lodestone.repository.keys;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.lodestone.api.KeyText;
import io.lodestone.api.LodestoneException;
import io.lodestone.concurrent.TimedRequests;
import io.lodestone.json.JsonMappers;
import io.lodestone.settings.EnvironmentProxy;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.HttpProxy;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.MachineTrust;
import io.lodestone.tls.ReloadingSecret;
import io.lodestone.tls.TlsContexts;
import java.net.HttpURLConnection;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;

/**
 * A key of the transit engine of Vault or OpenBao. Token, authority and namespace come from the
 * variables of their own command lines, and are read for each call. Immutable.
 */
final class VaultTransitKey implements WrappingKey {
  private static final String SEGMENT = "[A-Za-z0-9_][A-Za-z0-9_.-]*";
  private static final Pattern ADDRESS =
      Pattern.compile(
          "hcvault://([^/@?#]+)/("
              + SEGMENT
              + "(?:/"
              + SEGMENT
              + "){0,8})/keys/("
              + SEGMENT
              + ")(\\?tls=false)?");
  private static final Pattern HEADER_VALUE = Pattern.compile("[!-~]+");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int LONGEST_REASON = 300;
  private static final int NOT_FOUND = 404;
  private static final int FORBIDDEN = 403;
  private static final int SERVER_ERROR = 500;
  private static final ObjectMapper JSON = JsonMappers.plain();

  private final URI server;
  private final String mount;
  private final String name;
  private final UnaryOperator<String> environment;

  private VaultTransitKey(
      URI server, String mount, String name, UnaryOperator<String> environment) {
    this.server = server;
    this.mount = mount;
    this.name = name;
    this.environment = environment;
  }

  static VaultTransitKey parse(String address, UnaryOperator<String> environment) {
    Matcher parts = ADDRESS.matcher(address);
    Optional<URI> server =
        parts.matches()
            ? server((parts.group(4) == null ? "https://" : "http://") + parts.group(1))
            : Optional.empty();
    if (server.isEmpty()) {
      throw new InvalidConfigException(
          "the address of the wrapping key is not that of a transit key",
          "write hcvault://HOST:8200/MOUNT/keys/NAME, and add ?tls=false for a server without TLS");
    }
    return new VaultTransitKey(server.get(), parts.group(2), parts.group(3), environment);
  }

  private static Optional<URI> server(String url) {
    try {
      return Optional.of(new URI(url))
          .filter(uri -> uri.getHost() != null && uri.getPort() <= 65_535);
    } catch (URISyntaxException e) {
      return Optional.empty(); // the caller reports it without the text, which may have a secret
    }
  }

  @Override
  public byte[] wrap(byte[] secret) {
    // Vault would create a key of a mistyped name. A token that may not look is not held up.
    if (send(request("keys").GET()).statusCode() == NOT_FOUND) {
      throw new LodestoneException(
          "there is no transit key " + mount + "/keys/" + name + " at " + server,
          "correct the address, or create it: vault write -f " + mount + "/keys/" + name);
    }
    return call("encrypt", "plaintext", Base64.getEncoder().encodeToString(secret), "ciphertext")
        .getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] unwrap(byte[] wrapped) {
    return Base64.getDecoder()
        .decode(
            call(
                "decrypt", "ciphertext", new String(wrapped, StandardCharsets.UTF_8), "plaintext"));
  }

  private String call(String operation, String field, String value, String resultField) {
    String body = JSON.createObjectNode().put(field, value).toString();
    HttpResponse<String> response =
        send(request(operation).POST(HttpRequest.BodyPublishers.ofString(body)));
    JsonNode answer = json(response.body());
    JsonNode result = answer.path("data").path(resultField);
    if (result.isTextual()) {
      return result.asText();
    }
    String path = mount + "/" + operation + "/" + name;
    String reason =
        Ascii.truncate(
            answer.path("errors").path(0).asText().replaceAll("\\s+", " ").strip(),
            LONGEST_REASON,
            "...");
    String message =
        server
            + " responded to "
            + path
            + " with HTTP "
            + response.statusCode()
            + (reason.isEmpty() ? "" : ": " + KeyText.visible(reason));
    String hint =
        response.statusCode() == FORBIDDEN
            ? "use a token that has not expired, and whose policy allows update on " + path
            : "check that this is Vault or OpenBao, that it is unsealed, and that it still has this version of the key";
    throw response.statusCode() >= SERVER_ERROR
        ? new KeyServiceUnavailableException(message, hint)
        : new LodestoneException(message, hint);
  }

  private static JsonNode json(String body) {
    try {
      return JSON.readTree(body);
    } catch (JsonProcessingException e) {
      return MissingNode.getInstance(); // the caller reports the HTTP status
    }
  }

  private HttpRequest.Builder request(String operation) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(server.resolve("/v1/" + mount + "/" + operation + "/" + name))
            .header("X-Vault-Token", headerValue("token", token()))
            .header("X-Vault-Request", "true");
    variable("NAMESPACE")
        .ifPresent(
            namespace -> request.header("X-Vault-Namespace", headerValue("namespace", namespace)));
    return request;
  }

  /**
   * The proxy comes second: it is often set for the bucket, and cannot reach an internal server.
   */
  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return send(request, HttpClient.newBuilder(), "cannot reach the key service at " + server);
    } catch (KeyServiceUnavailableException direct) {
      HttpProxy proxy = fallbackProxy(direct).orElseThrow(() -> direct);
      proxy.authorization().ifPresent(login -> request.header(HttpProxy.LOGIN_HEADER, login));
      String failure = direct.getMessage() + "; nor through HTTPS_PROXY";
      HttpResponse<String> response =
          send(request, HttpClient.newBuilder().proxy(ProxySelector.of(proxy.address())), failure);
      if (response.statusCode() == HttpURLConnection.HTTP_PROXY_AUTH) {
        throw new KeyServiceUnavailableException(
            failure + ": the proxy wants a valid login", HttpProxy.LOGIN_HINT);
      }
      return response;
    }
  }

  /** Follows no redirect, so that the token goes nowhere else. */
  private HttpResponse<String> send(
      HttpRequest.Builder request, HttpClient.Builder route, String failureMessage) {
    TrustManager trust =
        MachineTrust.forService(variable("CACERT").map(FilePaths::parse), environment);
    HttpClient client =
        route
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(TlsContexts.of(Optional.empty(), trust))
            .build();
    try {
      return TimedRequests.send(client, request.build(), TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      throw new KeyServiceUnavailableException(
          failureMessage + ": " + reason(e),
          "check that it is running; if it uses a private CA, set VAULT_CACERT");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LodestoneException("the request to " + server + " was interrupted", "try again", e);
    }
  }

  /** Empty without TLS, since the proxy would see the token and the keys. */
  private Optional<HttpProxy> fallbackProxy(KeyServiceUnavailableException direct) {
    try {
      return server.getScheme().equals("https")
          ? new EnvironmentProxy(environment).find(server)
          : Optional.empty();
    } catch (InvalidConfigException e) {
      // The server may only be down, so a starting agent must keep waiting for it.
      throw new KeyServiceUnavailableException(
          direct.getMessage() + "; " + e.getMessage(),
          "check that it is running; if it needs the proxy, correct the variable");
    }
  }

  /** The HTTP client's exceptions for a refused connection or an unknown host have no message. */
  private static String reason(Exception failure) {
    Optional<String> message = Optional.ofNullable(Throwables.getRootCause(failure).getMessage());
    return failure instanceof TimeoutException
        ? "no response within " + TIMEOUT.toSeconds() + " s"
        : message.orElse("no connection");
  }

  private String token() {
    return variable("TOKEN_FILE")
        .map(
            file ->
                ReloadingSecret.inFile(FilePaths.parse(file), "the file in VAULT_TOKEN_FILE")
                    .value())
        .or(() -> variable("TOKEN"))
        .orElseThrow(
            () ->
                new LodestoneException(
                    "there is no token for the key service at " + server,
                    "set VAULT_TOKEN, or VAULT_TOKEN_FILE to a file that holds it"));
  }

  /** The HTTP client's own refusal would show the value. */
  private static String headerValue(String what, String value) {
    if (!HEADER_VALUE.matcher(value.strip()).matches()) {
      throw new LodestoneException(
          "the " + what + " for the key service contains whitespace or non-ASCII characters",
          "correct it");
    }
    return value.strip();
  }

  private Optional<String> variable(String suffix) {
    return Stream.of("VAULT_", "BAO_")
        .flatMap(prefix -> Stream.ofNullable(environment.apply(prefix + suffix)))
        .filter(value -> !value.isBlank())
        .findFirst();
  }
}
