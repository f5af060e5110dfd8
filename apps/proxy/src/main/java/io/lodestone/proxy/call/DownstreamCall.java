package io.lodestone.proxy.call;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.lodestone.ports.call.UnreadResponses;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's call of the proxy. Counts large responses against the memory limit until the client
 * has taken them. Confined to the proxy thread.
 */
public final class DownstreamCall {
  private static final Logger LOG = LoggerFactory.getLogger(DownstreamCall.class);

  private final ServerCall<Message, RawMessage> call;
  private final CallMetadata metadata;
  private final String client;
  private final ResponseBudgets memory;
  private final UnreadResponses.Share unread;
  private Listener listener = message -> {};
  private boolean headersSent;
  private boolean ended;

  /** Serves one call. Its methods run on the proxy thread, and never after {@link #onEnd}. */
  public interface Listener {
    void onMessage(Message request);

    /** The client sends no further request. */
    default void onHalfClose() {}

    /** The client accepts responses again. */
    default void onReady() {}

    /** The call is over, whichever side has ended it. */
    default void onEnd() {}
  }

  DownstreamCall(
      ServerCall<Message, RawMessage> call,
      CallMetadata metadata,
      String client,
      ResponseBudgets memory) {
    this.call = call;
    this.metadata = metadata;
    this.client = client;
    this.memory = memory;
    this.unread = memory.share();
  }

  public CallMetadata metadata() {
    return metadata;
  }

  /** Who calls: {@code cert:NAME}, else {@code user:NAME}, else {@code addr:ADDRESS}. */
  public String client() {
    return client;
  }

  public MethodDescriptor<Message, RawMessage> method() {
    return call.getMethodDescriptor();
  }

  /** Lets one more request arrive. */
  public void requestNext() {
    if (!ended) {
      call.request(1);
    }
  }

  /** Whether the client takes a response now. */
  public boolean isReady() {
    return !ended && call.isReady();
  }

  /** Whether the responses that all clients have yet to take leave memory for this one. */
  public boolean hasMemoryFor(RawMessage response) {
    return memory.admits(response);
  }

  /** Whether the client takes a response of any size now, and there is memory for it. */
  public boolean takesLargeResponse() {
    return isReady() && memory.admitsLarge();
  }

  /** Sends the only response once there is memory for it, and ends the call. */
  public Cancellable respond(RawMessage response) {
    return memory.whenAdmitted(
        response,
        () -> {
          send(response);
          close(Status.OK);
        });
  }

  /** Sends a response, unless the call is over. */
  public void send(RawMessage response) {
    if (ended) {
      return;
    }
    try {
      if (!headersSent) {
        headersSent = true;
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(response);
    } catch (IllegalStateException e) {
      LOG.atDebug().setCause(e).log("the transport has closed the call; its end follows");
      return;
    }
    if (method().getType().serverSendsOneMessage() || !call.isReady()) {
      unread.add(response.sizeBytes());
    }
  }

  /** Ends the call. The listener gets {@link Listener#onEnd} later. */
  public void close(Status status) {
    if (ended) {
      return;
    }
    ended = true;
    try {
      call.close(status, new Metadata());
    } catch (IllegalStateException e) {
      LOG.atDebug().setCause(e).log("the transport has closed the call already");
    }
  }

  void start(Function<DownstreamCall, Listener> service) {
    listener = service.apply(this);
    requestNext();
  }

  void received(Message request) {
    if (!ended) {
      listener.onMessage(request);
    }
  }

  void halfClosed() {
    if (!ended) {
      listener.onHalfClose();
    }
  }

  void ready() {
    if (isReady() && !method().getType().serverSendsOneMessage()) {
      unread.read();
      listener.onReady();
    }
  }

  void finished() {
    ended = true;
    unread.close();
    Listener last = listener;
    listener = message -> {};
    last.onEnd();
  }
}
