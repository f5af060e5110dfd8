package io.lodestone.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.FragmentPreference;
import io.lodestone.api.KeyRange;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchGrpc;
import io.lodestone.api.etcdserverpb.WatchProgressRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.client.transport.WatchFragmentation;
import io.lodestone.client.transport.WatchResponseSplitter;
import io.lodestone.concurrent.HeapShares;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Watches a range of keys on one member. Large revisions may come in fragments. The watch ends when
 * the member loses its leader, so that a member that is cut off from its cluster is noticed.
 * Confined to one thread.
 */
public final class KeyspaceWatch implements AutoCloseable {
  private static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * The number of responses that may wait besides small ones. They have at most 2 MiB, except for
   * single large events.
   */
  private static final int PREFETCH = 8;

  private static final int FRAGMENT_BYTES = 2 << 20;

  /**
   * The greatest unfragmented response. It is buffered outside the heap until it is complete, then
   * in the heap.
   */
  private static final int LARGEST_UNFRAGMENTED =
      (int)
          Math.min(
              Integer.MAX_VALUE,
              Math.min(
                  Runtime.getRuntime().maxMemory() / 5, PlatformDependent.maxDirectMemory() / 2));

  private static final int UNFRAGMENTED_PREFETCH = 2;
  private static final int LOGIN_ATTEMPTS = 3;

  /** Larger responses are decoded piece by piece. */
  private static final int DECODED_AT_ONCE = 1 << 18;

  private final EtcdConnection connection;
  private final Endpoint endpoint;

  /** Responses wait as bytes: an object for each small event would take many times as much. */
  private final StreamingResponses<WatchRequest, ByteString> in;

  /** The rest of a response that has very many events. */
  private Optional<WatchResponseSplitter> pieces = Optional.empty();

  private KeyspaceWatch(
      EtcdConnection connection,
      Endpoint endpoint,
      StreamingResponses<WatchRequest, ByteString> in) {
    this.connection = connection;
    this.endpoint = endpoint;
    this.in = in;
  }

  /**
   * Opens a watch. When this returns, the member delivers everything of {@code range} from main
   * revision {@code start} on, or reports that it was compacted.
   */
  public static KeyspaceWatch open(
      EtcdConnection connection, Endpoint endpoint, KeyRange range, long start, Duration timeout)
      throws InterruptedException {
    return open(connection, endpoint, range, start, WatchFragmentation.FRAGMENTS, timeout);
  }

  /** The same with a choice of whether large revisions come in fragments. */
  public static KeyspaceWatch open(
      EtcdConnection connection,
      Endpoint endpoint,
      KeyRange range,
      long start,
      WatchFragmentation delivery,
      Duration timeout)
      throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      KeyspaceWatch watch =
          new KeyspaceWatch(
              connection, endpoint, call(connection, endpoint, range, start, delivery));
      try {
        watch.awaitCreated(timeout);
        return watch;
      } catch (RuntimeException | InterruptedException e) {
        watch.close();
        if (attempt == LOGIN_ATTEMPTS || !connection.hasCredentials() || !mayLackToken(e)) {
          throw e;
        }
        connection.dropLogin();
      }
    }
  }

  /**
   * etcd rejects a watch's token in a response and not in the call's status, so the connection does
   * not notice it. Older releases call every rejected token a lack of permission.
   */
  private static boolean mayLackToken(Exception failure) {
    return failure instanceof StoreException refused
        && (AuthRetries.needsNewToken(refused.code())
            || refused.code() == ErrorCode.PERMISSION_DENIED);
  }

  private static StreamingResponses<WatchRequest, ByteString> call(
      EtcdConnection connection,
      Endpoint endpoint,
      KeyRange range,
      long start,
      WatchFragmentation delivery) {
    boolean fragments = delivery == WatchFragmentation.FRAGMENTS;
    Metadata headers = new Metadata();
    headers.put(REQUIRE_LEADER, "true");
    MethodDescriptor<WatchRequest, WatchResponse> watch = WatchGrpc.getWatchMethod();
    StreamingResponses<WatchRequest, ByteString> in =
        StreamingResponses.start(
            "Watch on " + endpoint,
            ClientInterceptors.intercept(
                    connection.channel(endpoint),
                    MetadataUtils.newAttachHeadersInterceptor(headers))
                .newCall(
                    watch.toBuilder(watch.getRequestMarshaller(), new Bytes()).build(),
                    CallOptions.DEFAULT.withMaxInboundMessageSize(
                        fragments
                            ? Integer.MAX_VALUE
                            : HeapShares.PROCESS.divide(LARGEST_UNFRAGMENTED, 2 * FRAGMENT_BYTES))),
            fragments
                ? HeapShares.PROCESS.fitting(PREFETCH, FRAGMENT_BYTES)
                : UNFRAGMENTED_PREFETCH,
            ByteString::size);
    WatchCreateRequest.Builder create =
        WatchCreateRequest.newBuilder()
            .setKey(range.start())
            .setRangeEnd(range.end())
            .setStartRevision(start)
            // Without this, kine reports progress ahead of events.
            .setProgressNotify(connection.identity().isKine())
            .setFragment(fragments);
    FragmentPreference.add(create);
    in.send(WatchRequest.newBuilder().setCreateRequest(create).build());
    return in;
  }

  private void awaitCreated(Duration timeout) throws InterruptedException {
    WatchResponse answer =
        poll(timeout)
            .orElseThrow(
                () ->
                    new UnavailableException(
                        "Watch on " + endpoint + " did not start in time",
                        "check the member: it may be overloaded or cut off from its cluster",
                        false,
                        null));
    if (answer.getCanceled()) {
      throw canceled(answer.getCancelReasonBytes());
    }
  }

  /**
   * The next response; empty if none came in time. A cancellation by compaction is returned as a
   * response; any other end of the watch is a failure.
   */
  public Optional<WatchResponse> poll(Duration maxWait) throws InterruptedException {
    Optional<WatchResponse> response = next(maxWait);
    if (response.isEmpty() && in.isOver()) {
      throw new UnavailableException(
          "Watch on " + endpoint + " was ended by the member",
          "the member is shutting down",
          false,
          null);
    }
    if (response.isPresent()) {
      connection.requireOwnHeader(response.get().getHeader(), endpoint);
      if (response.get().getCanceled()
          && !response.get().getCreated()
          && response.get().getCompactRevision() == 0) {
        throw canceled(response.get().getCancelReasonBytes());
      }
    }
    return response;
  }

  private Optional<WatchResponse> next(Duration maxWait) throws InterruptedException {
    if (pieces.isEmpty()) {
      Optional<ByteString> encoded = in.poll(maxWait);
      if (encoded.isEmpty() || encoded.get().size() < DECODED_AT_ONCE) {
        return encoded.map(bytes -> decode(() -> WatchResponse.parseFrom(bytes)));
      }
      pieces = Optional.of(new WatchResponseSplitter(encoded.get()));
    }
    WatchResponseSplitter reading = pieces.get();
    WatchResponse piece = decode(reading::next);
    if (!reading.hasNext()) {
      pieces = Optional.empty();
    }
    return Optional.of(piece);
  }

  /** Reads a message that has arrived. */
  private interface Decoding {
    WatchResponse run() throws IOException;
  }

  private WatchResponse decode(Decoding decoding) {
    try {
      return decoding.run();
    } catch (IOException e) {
      throw new UnavailableException(
          "Watch on " + endpoint + " sent a response that cannot be read",
          "check that this is an etcd member",
          false,
          e);
    }
  }

  /** Leaves messages as they are. */
  private static final class Bytes implements MethodDescriptor.Marshaller<ByteString> {
    @Override
    public InputStream stream(ByteString message) {
      return message.newInput();
    }

    @Override
    public ByteString parse(InputStream message) {
      try {
        // A small message is read into one array, which is decoded faster than several.
        return message instanceof KnownLength && message.available() < DECODED_AT_ONCE
            ? UnsafeByteOperations.unsafeWrap(message.readNBytes(message.available()))
            : ByteString.readFrom(message);
      } catch (IOException e) {
        throw new UncheckedIOException("a message that has arrived cannot be read", e);
      }
    }
  }

  /**
   * Requests the revision up to which the member has sent all events. The response has no events,
   * and has the revision in its header; members before 3.4.25 and 3.5.8 may send it before pending
   * events, later ones only after them.
   */
  public void requestProgress() {
    in.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /**
   * Finds the error code of a canceled watch: the reason ends with the text with which the server
   * would refuse a plain call.
   */
  private StoreException canceled(ByteString reasonBytes) {
    String reason = reasonBytes.toStringUtf8();
    ErrorCode code = ErrorCode.WATCH_CANCELED;
    for (ErrorCode candidate : ErrorCode.values()) {
      code = reason.endsWith(candidate.text()) ? candidate : code;
    }
    return CallFailures.refused("Watch on " + endpoint, code, reason);
  }

  @Override
  public void close() {
    in.close();
  }
}
