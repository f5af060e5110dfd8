package io.lodestone.backup.notify;

import com.google.common.base.Suppliers;
import io.lodestone.backup.config.NotifySettings;
import io.lodestone.settings.Durations;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.ReloadingSecret;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * Sends notifications to a URL. Follows no redirect, and reads no answer but its status, which may
 * repeat the URL. Thread-safe.
 */
final class HttpReceiver implements Receiver {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Supplier<HttpClient> CLIENT =
      Suppliers.memoize(
          () ->
              HttpClient.newBuilder()
                  .version(HttpClient.Version.HTTP_1_1)
                  .connectTimeout(TIMEOUT)
                  .build());

  private final String name;
  private final ReloadingSecret url;
  private final Optional<Function<Notification, String>> toJson;

  private HttpReceiver(
      String name, ReloadingSecret url, Optional<Function<Notification, String>> toJson) {
    this.name = name;
    this.url = url;
    this.toJson = toJson;
  }

  static HttpReceiver posting(
      String name, ReloadingSecret url, Function<Notification, String> toJson) {
    return new HttpReceiver(name, url, Optional.of(toJson));
  }

  /** One that is only told that the sender lives. */
  static HttpReceiver getting(String name, ReloadingSecret url) {
    return new HttpReceiver(name, url, Optional.empty());
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void send(Notification notification) throws DeliveryException, InterruptedException {
    URI uri;
    try {
      uri = NotifySettings.parseUrl(url.value());
    } catch (InvalidConfigException e) {
      throw new DeliveryException("its file contains no URL");
    }
    try {
      HttpResponse<InputStream> answer =
          CLIENT.get().send(request(uri, notification), HttpResponse.BodyHandlers.ofInputStream());
      answer.body().close();
      if (answer.statusCode() / 100 != 2) {
        throw new DeliveryException(
            uri.getHost() + " responded with status " + answer.statusCode());
      }
    } catch (IOException e) {
      throw new DeliveryException(uri.getHost() + " " + describe(e));
    }
  }

  private HttpRequest request(URI uri, Notification notification) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).timeout(TIMEOUT);
    if (uri.getUserInfo() != null) {
      byte[] login = uri.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    toJson.ifPresent(
        form ->
            request
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(form.apply(notification))));
    return request.build();
  }

  private static String describe(IOException failure) {
    if (failure instanceof HttpTimeoutException) {
      return "did not respond within " + Durations.text(TIMEOUT);
    }
    return failure instanceof SSLException
        ? "has no certificate that this machine trusts, or does not speak TLS"
        : "cannot be reached";
  }
}
