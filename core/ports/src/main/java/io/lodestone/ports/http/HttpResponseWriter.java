package io.lodestone.ports.http;

import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the response to one HTTP request: either a complete response or a stream of lines. May be
 * used from any thread. Lines keep their order, because each one passes the event loop's queue,
 * even if it comes from the loop itself, and then waits for earlier lines that are still being
 * printed.
 */
final class HttpResponseWriter {
  private static final Logger LOG = LoggerFactory.getLogger(HttpResponseWriter.class);
  private static final Map<String, String> FROM_GRPC =
      Map.of("Grpc-Metadata-Content-Type", "application/grpc");

  private static final int PIECE_CHARACTERS = 64 << 10;

  /** With this many characters of lines waiting to be printed or written, no more should come. */
  private static final int MOST_QUEUED_CHARACTERS = 64 << 10;

  private final Channel channel;
  private final AtomicLong queuedCharacters = new AtomicLong();
  private volatile boolean keepAlive;
  private final boolean head;
  private final Map<String, String> crossOrigin;
  private boolean begun;
  private Optional<ChannelFuture> ended = Optional.empty();

  /** The part of a long response that is still to be sent; confined to the event loop. */
  private Optional<LargeJson> rest = Optional.empty();

  /** Tasks to run once a long response has ended; confined to the event loop. */
  private final List<Runnable> whenEnded = new ArrayList<>();

  /** Steps that wait for a line to be printed, oldest first; confined to the event loop. */
  private final Queue<Step> steps = new ArrayDeque<>();

  private record Step(BooleanSupplier ready, Runnable task) {}

  HttpResponseWriter(
      Channel channel, boolean keepAlive, boolean head, Map<String, String> crossOrigin) {
    this.channel = channel;
    this.keepAlive = keepAlive;
    this.head = head;
    this.crossOrigin = Map.copyOf(crossOrigin);
  }

  /**
   * Makes the connection end after this response, because nothing that follows on it can be read.
   */
  void endsConnection() {
    keepAlive = false;
  }

  boolean isWritable() {
    return channel.isWritable() && queuedCharacters.get() < MOST_QUEUED_CHARACTERS;
  }

  SocketAddress clientAddress() {
    return channel.remoteAddress();
  }

  void onEventLoop(Runnable task) {
    if (channel.eventLoop().inEventLoop()) {
      task.run();
    } else {
      channel.eventLoop().execute(task);
    }
  }

  private void afterQueuedLines(Runnable task) {
    enqueue(new Step(() -> true, task));
  }

  private void enqueue(Step step) {
    channel
        .eventLoop()
        .execute(
            () -> {
              steps.add(step);
              runReadySteps();
            });
  }

  private void runReadySteps() {
    while (!steps.isEmpty() && steps.element().ready().getAsBoolean()) {
      steps.remove().task().run();
    }
  }

  /** Runs {@code task} on the event loop once the complete response is sent, or has failed. */
  void whenSent(Runnable task) {
    afterQueuedLines(
        () -> {
          if (rest.isPresent() && channel.isActive()) {
            whenEnded.add(task);
          } else {
            ended.ifPresentOrElse(sent -> sent.addListener(result -> task.run()), task);
          }
        });
  }

  /** Sends {@code json} as fast as the client takes it, and prints no more of it than that. */
  void gateway(LargeJson json) {
    onEventLoop(
        () -> {
          begin(HttpResponseStatus.OK);
          rest = Optional.of(json);
          sendRest();
        });
  }

  /** Continues a long response, since the client accepts more data. Called on the event loop. */
  void writable() {
    sendRest();
  }

  /** Sends one piece at a time, so that the event loop has time for its other connections. */
  private void sendRest() {
    if (rest.isEmpty() || !channel.isWritable()) {
      return;
    }
    StringBuilder piece = new StringBuilder();
    boolean more;
    try {
      more = rest.get().read(piece, PIECE_CHARACTERS);
    } catch (IOException e) {
      throw new IllegalStateException("a response of the server's own cannot be read", e);
    }
    write(piece.toString());
    if (more) {
      channel.eventLoop().execute(this::sendRest);
    } else {
      rest = Optional.empty();
      finish(LastHttpContent.EMPTY_LAST_CONTENT);
      whenEnded.forEach(this::whenSent);
      whenEnded.clear();
    }
  }

  /** Called on the event loop when the client has disconnected. */
  void clientClosed() {
    rest = Optional.empty();
    whenEnded.forEach(Runnable::run);
    whenEnded.clear();
  }

  void gateway(Status status, String json) {
    Map<String, String> headers = status.isOk() ? FROM_GRPC : Map.of();
    complete(new HttpReply(GatewayErrors.http(status.getCode()), HttpReply.JSON, json, headers));
  }

  void complete(HttpReply reply) {
    onEventLoop(
        () -> {
          FullHttpResponse response = reply.toResponse();
          decorate(response);
          if (head) {
            response.content().clear();
          }
          finish(response);
        });
  }

  void line(String json) {
    queuedCharacters.addAndGet(json.length());
    afterQueuedLines(() -> writeLine(json, json.length()));
  }

  /** Sends a line that {@code printers} print. Its estimated length counts as queued at once. */
  void line(Supplier<String> json, int estimatedLength, Executor printers) {
    queuedCharacters.addAndGet(estimatedLength);
    CompletableFuture<String> printed =
        CompletableFuture.supplyAsync(() -> channel.isActive() ? json.get() : "", printers);
    enqueue(new Step(printed::isDone, () -> writePrinted(printed, estimatedLength)));
    var unused = printed.whenCompleteAsync((line, failure) -> runReadySteps(), channel.eventLoop());
  }

  private void writePrinted(CompletableFuture<String> printed, int queuedLength) {
    try {
      writeLine(printed.join(), queuedLength);
    } catch (CompletionException e) {
      // A watch must not continue after a missing event.
      LOG.atError().setCause(e).log("cannot print a response as JSON; closing its connection");
      var unused = channel.close();
    }
  }

  private void writeLine(String json, int queuedLength) {
    begin(HttpResponseStatus.OK);
    write(json + "\n");
    if (queuedCharacters.getAndAdd(-queuedLength) >= MOST_QUEUED_CHARACTERS) {
      channel.pipeline().fireChannelWritabilityChanged();
    }
  }

  /** Reports a failure of a stream. Sets the HTTP status if nothing was sent before. */
  void errorLine(Status status, String json) {
    afterQueuedLines(
        () -> {
          begin(GatewayErrors.http(status.getCode()));
          write(json);
        });
  }

  void endLines() {
    afterQueuedLines(
        () -> {
          if (begun) {
            finish(LastHttpContent.EMPTY_LAST_CONTENT);
          } else {
            complete(new HttpReply(HttpResponseStatus.OK, "", "", Map.of()));
          }
        });
  }

  private void begin(HttpResponseStatus status) {
    if (begun) {
      return;
    }
    begun = true;
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpReply.JSON);
    FROM_GRPC.forEach(response.headers()::set);
    response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    decorate(response);
    var unused = channel.writeAndFlush(response);
  }

  private void decorate(HttpMessage response) {
    crossOrigin.forEach(response.headers()::set);
    HttpUtil.setKeepAlive(response, keepAlive);
  }

  private void write(String text) {
    var unused =
        channel.writeAndFlush(
            new DefaultHttpContent(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8))));
  }

  private void finish(Object last) {
    if (ended.isPresent()) {
      return;
    }
    ChannelFuture written = channel.writeAndFlush(last);
    ended = Optional.of(written);
    if (!keepAlive) {
      written.addListener(ChannelFutureListener.CLOSE);
    }
    channel.pipeline().fireUserEventTriggered(Answered.ANSWERED);
  }

  /** Tells the connection that its next request may be answered. */
  enum Answered {
    ANSWERED
  }
}
