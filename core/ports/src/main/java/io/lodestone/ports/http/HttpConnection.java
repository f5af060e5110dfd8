package io.lodestone.ports.http;

import io.grpc.Status;
import io.lodestone.ports.call.CallStatus;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Handles one HTTP/1.1 connection. Its requests are handled one after another: the next one is
 * processed only after the previous one was answered. Confined to the connection's event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  private final HttpPages pages;
  private final Optional<JsonGateway> gateway;
  private final AllowedOrigins origins;
  private final Queue<HttpObject> waiting = new ArrayDeque<>();
  private Optional<HttpRequestExchange> current = Optional.empty();
  private Optional<HttpResponseWriter> answer = Optional.empty();
  private boolean answering;
  private boolean bodyOpen;

  HttpConnection(HttpPages pages, Optional<JsonGateway> gateway, AllowedOrigins origins) {
    this.pages = pages;
    this.gateway = gateway;
    this.origins = origins;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
    if (!waiting.isEmpty() || (message instanceof HttpRequest && (answering || bodyOpen))) {
      waiting.add(ReferenceCountUtil.retain(message));
      ctx.channel().config().setAutoRead(false);
    } else {
      accept(ctx, message);
    }
  }

  private void accept(ChannelHandlerContext ctx, HttpObject message) {
    if (message instanceof HttpRequest request) {
      begin(ctx, request);
    }
    if (message instanceof HttpContent content) {
      if (content.decoderResult().isFailure()) {
        answer.ifPresent(HttpResponseWriter::endsConnection);
        current.ifPresent(HttpRequestExchange::unreadable);
        if (!answering) {
          var unused = ctx.close();
        }
        return;
      }
      current.ifPresent(exchange -> exchange.body(content.content()));
      if (content instanceof LastHttpContent) {
        bodyOpen = false;
        current.ifPresent(HttpRequestExchange::end);
        releaseFinished();
      }
    }
  }

  private void begin(ChannelHandlerContext ctx, HttpRequest request) {
    answering = true;
    bodyOpen = true;
    current = Optional.empty();
    HttpResponseWriter out = answer(ctx, request);
    answer = Optional.of(out);
    Optional<HttpReply> unreadable = MalformedRequests.reply(request);
    if (unreadable.isPresent()) {
      out.endsConnection();
      out.complete(unreadable.get());
      return;
    }
    PageRequest page = PageRequest.of(request.method().name(), request.uri());
    if (!origins.allowsHost(request.headers().get("Host", ""))) {
      out.complete(
          HttpReply.plain(HttpResponseStatus.MISDIRECTED_REQUEST, "rejected: unknown host name\n"));
    } else if (request.method().equals(HttpMethod.OPTIONS)) {
      out.complete(new HttpReply(HttpResponseStatus.OK, "", "", Map.of()));
    } else if (gateway.isPresent() && gateway.get().owns(page.path())) {
      expectContinue(ctx, request);
      current = gateway.get().open(request, page.path(), out);
    } else {
      serve(page, out);
    }
  }

  private HttpResponseWriter answer(ChannelHandlerContext ctx, HttpRequest request) {
    return new HttpResponseWriter(
        ctx.channel(),
        HttpUtil.isKeepAlive(request),
        request.method().equals(HttpMethod.HEAD),
        origins.headersFor(request.headers().get("Origin", "")));
  }

  private static void expectContinue(ChannelHandlerContext ctx, HttpRequest request) {
    if (HttpUtil.is100ContinueExpected(request)) {
      var unused =
          ctx.writeAndFlush(
              new DefaultFullHttpResponse(request.protocolVersion(), HttpResponseStatus.CONTINUE));
    }
  }

  private void serve(PageRequest request, HttpResponseWriter out) {
    Optional<HttpPage> page = pages.at(request.path());
    if (page.isEmpty()) {
      out.complete(
          request.path().equals("/v3") && gateway.isPresent()
              ? HttpReply.movedTo("/v3/", request.method())
              : HttpReply.notFound());
      return;
    }
    var unused =
        page.get()
            .answer(request)
            .whenComplete(
                (reply, failure) -> out.complete(failure == null ? reply : failed(failure)));
  }

  private static HttpReply failed(Throwable failure) {
    Status status = CallStatus.of(failure);
    return HttpReply.plain(
        HttpResponseStatus.INTERNAL_SERVER_ERROR, status.getDescription() + "\n");
  }

  /** Begins the next request, since the response is complete. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event != HttpResponseWriter.Answered.ANSWERED) {
      ctx.fireUserEventTriggered(event);
      return;
    }
    answering = false;
    releaseFinished();
    ctx.channel().eventLoop().execute(() -> next(ctx));
  }

  /**
   * Releases the memory of a finished request, since a connection may be silent for hours after a
   * request of megabytes.
   */
  private void releaseFinished() {
    if (!answering && !bodyOpen) {
      current = Optional.empty();
      answer = Optional.empty();
    }
  }

  private void next(ChannelHandlerContext ctx) {
    while (!waiting.isEmpty()
        && !(waiting.peek() instanceof HttpRequest && (answering || bodyOpen))) {
      HttpObject message = waiting.remove();
      try {
        accept(ctx, message);
      } finally {
        ReferenceCountUtil.release(message);
      }
    }
    if (waiting.isEmpty()) {
      ctx.channel().config().setAutoRead(true);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      current.ifPresent(HttpRequestExchange::writable);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    current.ifPresent(HttpRequestExchange::connectionClosed);
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    ctx.fireChannelInactive();
  }

  /**
   * Closes the connection after an error in it or a defect, since no response is possible any more.
   */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var unused = ctx.close();
  }

  /**
   * Recognizes requests that are not valid HTTP/1.1, and responds to them as Go's server does.
   * Stateless.
   */
  private static final class MalformedRequests {
    private MalformedRequests() {}

    /**
     * The reply to a malformed request, after which the connection ends. Empty for a request that
     * can be served.
     */
    static Optional<HttpReply> reply(HttpRequest request) {
      // Netty's decoder fails on an unknown coding too, which would make it a 400.
      String coding = request.headers().get(HttpHeaderNames.TRANSFER_ENCODING, "chunked");
      if (!HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(coding)) {
        return Optional.of(
            new HttpReply(
                HttpResponseStatus.NOT_IMPLEMENTED,
                HttpReply.PLAIN,
                "Unsupported transfer encoding",
                Map.of()));
      }
      if (!request.decoderResult().isSuccess()) {
        return Optional.of(
            request.decoderResult().cause() instanceof TooLongHttpHeaderException
                ? ofStatus(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE)
                : badRequest(""));
      }
      List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
      if (request.protocolVersion().majorVersion() != 1
          || hosts.size() > 1
          || !PageRequest.isReadable(request.uri())) {
        return Optional.of(badRequest(""));
      }
      if (hosts.isEmpty() && request.protocolVersion().minorVersion() > 0) {
        return Optional.of(badRequest(": missing required Host header"));
      }
      String expected = request.headers().get(HttpHeaderNames.EXPECT, "100-continue");
      return !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected)
          ? Optional.of(new HttpReply(HttpResponseStatus.EXPECTATION_FAILED, "", "", Map.of()))
          : Optional.empty();
    }

    private static HttpReply badRequest(String more) {
      return ofStatus(HttpResponseStatus.valueOf(400, "Bad Request" + more));
    }

    private static HttpReply ofStatus(HttpResponseStatus status) {
      return HttpReply.plain(status, status.toString());
    }
  }
}
