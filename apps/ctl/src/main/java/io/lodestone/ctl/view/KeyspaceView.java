package io.lodestone.ctl.view;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.api.tree.TreeLevel;
import io.lodestone.kubernetes.codec.DecodedValue;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/** Reads keys, now or at a past moment. */
public interface KeyspaceView {
  RangeResponse range(RangeRequest request) throws IOException, InterruptedException;

  /** Returns the same in chunks, of which the last has the header and the count. */
  default Iterator<RangeResponse> rangeStream(RangeRequest request)
      throws IOException, InterruptedException {
    return Iterators.singletonIterator(range(request));
  }

  /**
   * The first {@code size} keys and folders directly below {@code prefix}, which need not end with
   * a slash.
   */
  TreeLevel level(ByteString prefix, int size) throws IOException, InterruptedException;

  /** Decodes the value; empty if it is no object of Kubernetes. */
  Optional<DecodedValue> decode(KeyValue row) throws IOException;
}
