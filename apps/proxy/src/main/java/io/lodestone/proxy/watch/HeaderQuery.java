package io.lodestone.proxy.watch;

import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.proxy.upstream.UpstreamCall;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Gets the cluster's current response header over a watch stream. It asks for a watcher of an empty
 * range, which the cluster refuses at once, whatever the token.
 */
final class HeaderQuery implements UpstreamWatchStream.Watcher {
  private static final ByteString KEY = ByteString.copyFromUtf8("a");
  private static final WatchRequest EMPTY_RANGE =
      WatchRequest.newBuilder()
          .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setRangeEnd(KEY))
          .build();

  private final Consumer<Optional<ResponseHeader>> result;
  private UpstreamWatchStream.Registration registration;

  private HeaderQuery(Consumer<Optional<ResponseHeader>> result) {
    this.result = result;
  }

  /**
   * @param result gets nothing if the stream fails
   */
  static void send(UpstreamWatchStream stream, Consumer<Optional<ResponseHeader>> result) {
    HeaderQuery query = new HeaderQuery(result);
    query.registration = stream.create(EMPTY_RANGE, query);
  }

  @Override
  public void onCreated(WatchResponse response) {
    registration.cancel();
    result.accept(Optional.of(response.getHeader()));
  }

  @Override
  public void onLost(UpstreamCall.Outcome outcome) {
    result.accept(Optional.empty());
  }
}
