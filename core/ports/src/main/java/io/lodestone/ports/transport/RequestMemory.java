package io.lodestone.ports.transport;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.lodestone.api.ErrorCode;
import io.lodestone.ports.call.MemoryLimiter;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of requests, from their first bytes until they are answered. If too much memory
 * is in use, large requests are refused with TOO_MANY_REQUESTS. Without this limit, a few hundred
 * requests of a megabyte at once would stop the store. Large requests cannot wait instead, because
 * all requests of an HTTP/2 connection share its flow control. Thread-safe.
 */
public final class RequestMemory {
  private static final Context.Key<Incoming> INCOMING = Context.key("incoming");

  private final MemoryLimiter limiter;

  public RequestMemory(MemoryLimiter limiter) {
    this.limiter = limiter;
  }

  /** Counts the memory of one call's requests. Thread-safe. */
  public final class Share {
    private long bytes;
    private long counted;
    private boolean over;

    /** Counts more bytes of a request that have arrived. Returns false if they exceed the limit. */
    public synchronized boolean grows(long more) {
      bytes += more;
      if (over || bytes <= MemoryLimiter.SMALL_BYTES) {
        return true;
      }
      long uncounted = bytes - counted;
      counted = bytes;
      return limiter.take(uncounted);
    }

    /** Releases the memory of a request that has been read, since another one follows it. */
    public synchronized void nextFollows() {
      limiter.release(counted);
      bytes = 0;
      counted = 0;
    }

    /**
     * Releases the memory, since the call was answered or given up. Bytes that still arrive are
     * discarded.
     */
    public synchronized void ends() {
      nextFollows();
      over = true;
    }
  }

  /** Creates the share of a new call. */
  public Share share() {
    return new Share();
  }

  /** Counts the requests of gRPC as they arrive; needs {@link #refusals} too. */
  ServerStreamTracer.Factory tracers() {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new Incoming(share());
      }
    };
  }

  /** Ends the calls whose requests take too much memory. */
  ServerInterceptor refusals() {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Refusable<Q, A> refusable = new Refusable<>(call);
        INCOMING.get().begins(refusable);
        return refusable.listener(next.startCall(refusable, headers));
      }
    };
  }

  /**
   * Counts one stream of requests, which mostly has a single request. Confined to its connection's
   * event loop.
   */
  private static final class Incoming extends ServerStreamTracer {
    private final Share share;
    private @Nullable Refusable<?, ?> call;

    private Incoming(Share share) {
      this.share = share;
    }

    private void begins(Refusable<?, ?> begun) {
      call = begun;
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(INCOMING, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
      if (!share.grows(bytes) && call != null) {
        call.refuse();
      }
    }

    /**
     * Releases the memory of a request in a stream. A single request keeps its memory until it is
     * answered.
     */
    @Override
    public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      if (call != null && !call.getMethodDescriptor().getType().clientSendsOneMessage()) {
        share.nextFollows();
      }
    }

    @Override
    public void streamClosed(Status status) {
      share.ends();
    }
  }

  /**
   * A call that can be refused while its method is still running. After that, no more messages pass
   * in either direction.
   */
  private static final class Refusable<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private boolean refused;
    private boolean closed;

    private Refusable(ServerCall<Q, A> call) {
      super(call);
    }

    private synchronized void refuse() {
      if (!refused && !closed) {
        refused = true;
        super.close(ErrorCode.TOO_MANY_REQUESTS.toStatus(), new Metadata());
      }
    }

    private synchronized boolean isRefused() {
      return refused;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!refused) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(A message) {
      if (!refused) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!refused) {
        closed = true;
        super.close(status, trailers);
      }
    }

    private ServerCall.Listener<Q> listener(ServerCall.Listener<Q> method) {
      return new SimpleForwardingServerCallListener<>(method) {
        @Override
        public void onMessage(Q message) {
          if (!isRefused()) {
            super.onMessage(message);
          }
        }

        @Override
        public void onHalfClose() {
          if (!isRefused()) {
            super.onHalfClose();
          }
        }
      };
    }
  }
}
