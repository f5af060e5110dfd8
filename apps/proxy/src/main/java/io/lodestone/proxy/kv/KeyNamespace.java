package io.lodestone.proxy.kv;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;
import io.lodestone.api.etcdserverpb.WatchResponse;
import io.lodestone.api.mvccpb.Event;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.v3electionpb.LeaderRequest;
import io.lodestone.api.v3electionpb.LeaderResponse;

/**
 * Maps a tenant's keys to the cluster's, which have a prefix, and back. The empty prefix changes
 * nothing. Immutable.
 *
 * <p>An empty key stays empty, so that the cluster refuses it with its own error.
 */
public record KeyNamespace(ByteString prefix) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  public boolean isRoot() {
    return prefix.isEmpty();
  }

  ByteString key(ByteString key) {
    return key.isEmpty() ? key : prefix.concat(key);
  }

  /** The end of a range. "All further keys" end with the namespace. */
  ByteString end(ByteString end) {
    return end.equals(ZERO) ? KeyRange.prefix(prefix).end() : key(end);
  }

  boolean contains(ByteString clusterKey) {
    return clusterKey.startsWith(prefix);
  }

  ByteString strip(ByteString clusterKey) {
    return contains(clusterKey) ? clusterKey.substring(prefix.size()) : clusterKey;
  }

  void strip(KeyValue.Builder kv) {
    kv.setKey(strip(kv.getKey()));
  }

  /** The cluster's request for a tenant's watch, whose empty key means the smallest one. */
  public WatchCreateRequest toCluster(WatchCreateRequest watch) {
    if (isRoot()) {
      return watch;
    }
    return watch.toBuilder()
        .setKey(key(watch.getKey().isEmpty() ? ZERO : watch.getKey()))
        .setRangeEnd(end(watch.getRangeEnd()))
        .build();
  }

  public WatchResponse toTenant(WatchResponse response) {
    if (isRoot()) {
      return response;
    }
    WatchResponse.Builder stripped = response.toBuilder();
    for (Event.Builder event : stripped.getEventsBuilderList()) {
      strip(event.getKvBuilder());
      if (event.hasPrevKv()) {
        strip(event.getPrevKvBuilder());
      }
    }
    return stripped.build();
  }

  public LeaderRequest toCluster(LeaderRequest request) {
    return request.toBuilder().setName(name(request.getName())).build();
  }

  public LeaderResponse toTenant(LeaderResponse response) {
    LeaderResponse.Builder stripped = response.toBuilder();
    if (response.hasKv()) {
      strip(stripped.getKvBuilder());
    }
    return stripped.build();
  }

  /** The name of a lock or an election. It is a prefix of keys, and may be empty. */
  ByteString name(ByteString name) {
    return prefix.concat(name);
  }
}
