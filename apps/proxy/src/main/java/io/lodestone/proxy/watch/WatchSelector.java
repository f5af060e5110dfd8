package io.lodestone.proxy.watch;

import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchRequest;
import io.lodestone.proxy.call.CallMetadata;

/**
 * What a watch selects. Watches with equal selectors get the same events, so they can share one
 * watcher. Immutable.
 *
 * @param request with the cluster's keys, and without id and start revision
 */
record WatchSelector(WatchCreateRequest request, boolean requiresLeader) {
  static WatchSelector of(WatchCreateRequest request, CallMetadata metadata) {
    return new WatchSelector(
        request.toBuilder().clearWatchId().clearStartRevision().build(), metadata.requiresLeader());
  }

  /**
   * @param revision 0 for the changes from now on
   */
  WatchRequest createFrom(long revision) {
    return WatchRequest.newBuilder()
        .setCreateRequest(request.toBuilder().setStartRevision(revision))
        .build();
  }
}
