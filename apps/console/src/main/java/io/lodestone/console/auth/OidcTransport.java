package io.lodestone.console.auth;

import com.google.common.base.Strings;
import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.http.ReadOnlyHTTPRequest;
import io.lodestone.api.FailureText;
import io.lodestone.concurrent.TimedRequests;
import io.lodestone.repository.objects.FallbackProxySelector;
import io.lodestone.settings.HttpProxy;
import io.lodestone.tls.MachineTrust;
import io.lodestone.tls.TlsContexts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the requests to a login provider. The library's own transport cannot log in to a proxy
 * without an authenticator for the whole process. Thread-safe.
 */
@NullMarked
final class OidcTransport implements HTTPRequestSender {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final FallbackProxySelector proxies;
  private final HttpClient client;

  OidcTransport(Optional<Path> caFile, Map<String, String> environment) {
    proxies = new FallbackProxySelector(environment);
    client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .sslContext(
                TlsContexts.of(Optional.empty(), MachineTrust.forService(caFile, environment::get)))
            .proxy(proxies)
            .build();
  }

  @Override
  public HTTPResponse send(ReadOnlyHTTPRequest request) throws IOException {
    HttpRequest.Builder outgoing =
        HttpRequest.newBuilder(request.getURI())
            .method(
                request.getMethod().name(),
                HttpRequest.BodyPublishers.ofString(Strings.nullToEmpty(request.getBody())));
    request
        .getHeaderMap()
        .forEach((name, values) -> values.forEach(value -> outgoing.header(name, value)));
    proxies
        .authorization(request.getURI())
        .ifPresent(login -> outgoing.header(HttpProxy.LOGIN_HEADER, login));
    HttpResponse<String> incoming = exchange(outgoing.build());
    if (incoming.statusCode() == HttpURLConnection.HTTP_PROXY_AUTH) {
      throw new IOException("the proxy wants a valid login; " + HttpProxy.LOGIN_HINT);
    }
    HTTPResponse response = new HTTPResponse(incoming.statusCode());
    incoming
        .headers()
        .map()
        .forEach((name, values) -> response.setHeader(name, values.toArray(String[]::new)));
    response.setBody(Strings.emptyToNull(incoming.body()));
    return response;
  }

  private HttpResponse<String> exchange(HttpRequest request) throws IOException {
    try {
      return TimedRequests.send(client, request, TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(FailureText.reason(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
