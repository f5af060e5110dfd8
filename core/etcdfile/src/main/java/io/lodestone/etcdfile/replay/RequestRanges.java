package io.lodestone.etcdfile.replay;

import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.DeleteRangeRequest;

/** Reads the key range from a request or a compare. */
final class RequestRanges {
  private RequestRanges() {}

  static KeyRange range(DeleteRangeRequest request) {
    return new KeyRange(request.getKey(), request.getRangeEnd());
  }

  static KeyRange range(Compare compare) {
    return new KeyRange(compare.getKey(), compare.getRangeEnd());
  }
}
