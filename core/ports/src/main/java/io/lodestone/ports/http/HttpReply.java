package io.lodestone.ports.http;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A complete response. Immutable.
 *
 * @param headers in addition to Content-Type and Content-Length
 */
public record HttpReply(
    HttpResponseStatus status, String contentType, String body, Map<String, String> headers) {
  public static final String JSON = "application/json";
  static final String PLAIN = "text/plain; charset=utf-8";

  public HttpReply {
    headers = Map.copyOf(headers);
  }

  public static HttpReply ok(String contentType, String body) {
    return new HttpReply(HttpResponseStatus.OK, contentType, body, Map.of());
  }

  /** A reply in the format of Go's HTTP server for plain errors and texts. */
  static HttpReply plain(HttpResponseStatus status, String body) {
    return new HttpReply(status, PLAIN, body, Map.of("X-Content-Type-Options", "nosniff"));
  }

  static HttpReply notFound() {
    return plain(HttpResponseStatus.NOT_FOUND, "404 page not found\n");
  }

  /** Redirects clients that omit the slash at the end of a folder, as Go's server does. */
  static HttpReply movedTo(String path, String method) {
    Map<String, String> location = Map.of("Location", path);
    return method.equals("GET")
        ? new HttpReply(
            HttpResponseStatus.MOVED_PERMANENTLY,
            "text/html; charset=utf-8",
            "<a href=\"" + path + "\">Moved Permanently</a>.\n\n",
            location)
        : new HttpReply(HttpResponseStatus.MOVED_PERMANENTLY, "", "", location);
  }

  public static HttpReply methodNotAllowed() {
    return new HttpReply(
        HttpResponseStatus.METHOD_NOT_ALLOWED,
        PLAIN,
        "Method Not Allowed\n",
        Map.of("Allow", "GET", "X-Content-Type-Options", "nosniff"));
  }

  FullHttpResponse toResponse() {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            status,
            Unpooled.wrappedBuffer(body.getBytes(StandardCharsets.UTF_8)));
    if (!contentType.isEmpty()) {
      response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
    }
    headers.forEach(response.headers()::set);
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
    return response;
  }
}
