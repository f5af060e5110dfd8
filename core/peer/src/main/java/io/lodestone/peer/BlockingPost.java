package io.lodestone.peer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;

/**
 * Posts a small message on the caller's thread. That takes a third of the time of {@link
 * java.net.http.HttpClient}, which passes each request through several threads. Thread-safe.
 */
@NullMarked
final class BlockingPost {
  /** Writing has no timeout, so a message must fit into the socket's buffer. */
  static final int MOST_BYTES = 12 << 10;

  /** One instance, since only requests with the same one share a connection. */
  private final Optional<SSLSocketFactory> tls;

  private final int timeoutMillis;

  BlockingPost(Optional<SSLContext> tls, Duration timeout) {
    this.tls = tls.map(SSLContext::getSocketFactory);
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
  }

  /** Returns the HTTP status. An interrupt takes effect only before the request begins. */
  int send(URI url, Map<String, String> headers, byte[] message)
      throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    HttpURLConnection request = (HttpURLConnection) url.toURL().openConnection();
    if (request instanceof HttpsURLConnection secure) {
      tls.ifPresent(secure::setSSLSocketFactory);
    }
    request.setConnectTimeout(timeoutMillis);
    request.setReadTimeout(timeoutMillis);
    request.setInstanceFollowRedirects(false);
    request.setDoOutput(true);
    request.setRequestProperty("Content-Type", "application/protobuf");
    headers.forEach(request::setRequestProperty);
    try (OutputStream body = request.getOutputStream()) {
      body.write(message);
    }
    int status = request.getResponseCode();
    // Closing the body lets the next request use the connection.
    InputStream response =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? request.getInputStream()
            : request.getErrorStream();
    if (response != null) {
      response.close();
    }
    return status;
  }
}
