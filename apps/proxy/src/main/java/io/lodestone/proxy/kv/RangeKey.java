package io.lodestone.proxy.kv;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.proxy.call.CallMetadata;

/**
 * Two reads with equal keys get the same response from the cluster at the same moment. Immutable.
 */
record RangeKey(RangeRequest request, CallMetadata metadata) {
  KeyRange range() {
    return new KeyRange(request.getKey(), request.getRangeEnd());
  }

  /** Protobuf's own hash takes several times as long. */
  @Override
  public int hashCode() {
    return 31 * (31 * request.getKey().hashCode() + Long.hashCode(request.getRevision()))
        + metadata.hashCode();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RangeKey key
        && request.equals(key.request)
        && metadata.equals(key.metadata);
  }
}
