package io.lodestone.proxy.watch;

import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.proxy.traffic.TrafficAccount;
import java.util.Optional;

/**
 * One watch of a client, and its position. It gets its events from a {@link SharedWatch}, and has
 * none while its client is too slow.
 */
final class WatchSubscriber {
  final DownstreamWatchStream stream;
  final WatchSelector selector;
  final TrafficAccount account;

  /** As the client has sent it. */
  final WatchCreateRequest request;

  /**
   * The client has all events before this revision. 0 until the cluster has said where "now" is.
   */
  long nextRevision;

  Optional<SharedWatch> source = Optional.empty();

  /** The field with the client's id of the watch; empty until the watch is created. */
  Optional<WatchResponse> id = Optional.empty();

  /** Whether it was cancelled, by either side. */
  boolean ended;

  WatchSubscriber(
      DownstreamWatchStream stream,
      WatchSelector selector,
      WatchCreateRequest request,
      TrafficAccount account) {
    this.stream = stream;
    this.selector = selector;
    this.request = request;
    this.account = account;
    this.nextRevision = request.getStartRevision();
  }

  void leaveSource() {
    source.ifPresent(watch -> watch.remove(this));
  }
}
