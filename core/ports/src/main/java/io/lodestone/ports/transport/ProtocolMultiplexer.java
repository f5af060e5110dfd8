package io.lodestone.ports.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides by the first bytes of a connection whether gRPC or the HTTP/1.1 server handles it. The
 * preface of HTTP/2 begins with {@code PRI}. Every connection that begins otherwise is HTTP/1.1.
 * With TLS, the decrypted bytes decide. No other class uses {@code io.grpc.netty.Internal*}.
 * Thread-safe.
 *
 * <p>gRPC hands every new connection to {@link #newHandler} and waits for a negotiation event,
 * however long that takes. Connections of HTTP/1.1 never send one. So {@link #close} closes these
 * connections itself. Otherwise gRPC would wait for them when the server ends.
 */
final class ProtocolMultiplexer implements InternalProtocolNegotiator.ProtocolNegotiator {
  private static final byte[] PREFACE = "PRI ".getBytes(StandardCharsets.US_ASCII);

  private final Optional<Supplier<SslContext>> tls;
  private final Http1Connections http;
  private final Optional<Duration> longestSilence;

  /**
   * The connections that gRPC would wait for in vain when it ends: those of HTTP/1.1, and those
   * that have sent nothing yet.
   */
  private final ChannelGroup others = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  /** The connections whose calls gRPC would cancel when it ends. */
  private final ChannelGroup ofGrpc = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

  private volatile boolean draining;

  /**
   * @param longestSilence how long a gRPC client may send nothing, not even responses to pings,
   *     before its connection is closed
   */
  ProtocolMultiplexer(
      Optional<Supplier<SslContext>> tls,
      Http1Connections http,
      Optional<Duration> longestSilence) {
    this.tls = tls;
    this.http = http;
    this.longestSilence = longestSilence;
  }

  ServerCredentials credentials() {
    return InternalNettyServerCredentials.create(this);
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of(tls.isPresent() ? "https" : "http");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new FirstBytes(grpc);
  }

  /** Lets gRPC's connections outlast the port, until {@link #cutConnections}. */
  void drain() {
    draining = true;
  }

  /** Called when the port is closed. */
  @Override
  public void close() {
    if (!draining) {
      cutConnections();
    }
    var unused = others.close();
  }

  /**
   * Must come before gRPC ends the calls that are left. It would cancel them, and clients in Go do
   * not resume a cancelled watch, only one whose connection broke. So the connections are closed
   * first, without HTTP/2's shutdown, which would wait for the calls.
   */
  void cutConnections() {
    ofGrpc.forEach(ProtocolMultiplexer::cut);
  }

  private static void limitOutput(Channel connection) {
    connection
        .pipeline()
        .addLast(OutputBufferLimit.OF_PROCESS.handler(connection, ProtocolMultiplexer::cut));
  }

  private static void cut(Channel connection) {
    ChannelHandlerContext first = connection.pipeline().firstContext();
    if (first != null) { // else the client has just closed it
      var unused = first.close();
    }
  }

  /**
   * Holds the connection's first bytes until they show its protocol. Confined to its event loop.
   */
  private final class FirstBytes extends ByteToMessageDecoder {
    private final GrpcHttp2ConnectionHandler grpc;

    private FirstBytes(GrpcHttp2ConnectionHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      others.add(ctx.channel());
      tls.ifPresent(
          context ->
              ctx.pipeline()
                  .addBefore(
                      ctx.name(), null, TlsHandshakes.handler(context.get(), ctx.channel())));
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      int known = Math.min(in.readableBytes(), PREFACE.length);
      for (int i = 0; i < known; i++) {
        if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
          becomeHttp(ctx);
          return;
        }
      }
      if (known == PREFACE.length) {
        becomeGrpc(ctx);
      }
    }

    /**
     * Hands the connection over to gRPC. Removing this handler passes on the bytes that it holds.
     */
    private void becomeGrpc(ChannelHandlerContext ctx) {
      others.remove(ctx.channel());
      ofGrpc.add(ctx.channel());
      ctx.pipeline().addBefore(ctx.name(), null, new WriteCoalescer());
      ctx.pipeline()
          .addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
      limitOutput(ctx.channel());
      longestSilence.ifPresent(
          silence ->
              ctx.pipeline()
                  .addBefore(
                      ctx.name(),
                      null,
                      new ReadTimeoutHandler(silence.toMillis(), TimeUnit.MILLISECONDS)));
      ctx.fireUserEventTriggered(
          InternalProtocolNegotiationEvent.withAttributes(
              InternalProtocolNegotiationEvent.getDefault(), attributes(ctx)));
      ctx.pipeline().remove(this);
    }

    private Attributes attributes(ChannelHandlerContext ctx) {
      Attributes.Builder attributes =
          Attributes.newBuilder()
              .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
              .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress());
      SslHandler ssl = ctx.pipeline().get(SslHandler.class);
      if (ssl != null) {
        attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, ssl.engine().getSession());
      }
      return attributes.build();
    }

    /**
     * Hands the connection over to the HTTP/1.1 server. Also removes gRPC's handler, which would
     * hold back writes until its negotiation ends.
     */
    private void becomeHttp(ChannelHandlerContext ctx) {
      ChannelPipeline pipeline = ctx.pipeline();
      for (String name : pipeline.names()) {
        ChannelHandler handler = pipeline.get(name);
        if (handler != null && handler != this && !(handler instanceof SslHandler)) {
          pipeline.remove(handler);
        }
      }
      http.install(pipeline);
      limitOutput(ctx.channel());
      pipeline.remove(this);
    }
  }
}
