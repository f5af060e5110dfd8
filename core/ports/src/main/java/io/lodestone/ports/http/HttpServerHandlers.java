package io.lodestone.ports.http;

import io.lodestone.ports.transport.Http1Connections;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.Optional;

/**
 * Adds the handlers for HTTP/1.1 to each new connection of a listener. They serve the HTTP pages,
 * and the JSON gateway if there is one.
 */
public final class HttpServerHandlers implements Http1Connections {
  private static final int LONGEST_LINE = 4096;

  /** Maximum size of a request's headers, in bytes. Each connection may take as much memory. */
  private static final int LARGEST_HEADERS = 64 << 10;

  private static final int LARGEST_CHUNK = 8192;

  private final HttpPages pages;
  private final Optional<JsonGateway> gateway;
  private final AllowedOrigins origins;

  public HttpServerHandlers(
      HttpPages pages, Optional<JsonGateway> gateway, AllowedOrigins origins) {
    this.pages = pages;
    this.gateway = gateway;
    this.origins = origins;
  }

  @Override
  public void install(ChannelPipeline pipeline) {
    pipeline.addLast(new HttpServerCodec(LONGEST_LINE, LARGEST_HEADERS, LARGEST_CHUNK));
    pipeline.addLast(new HttpConnection(pages, gateway, origins));
  }
}
