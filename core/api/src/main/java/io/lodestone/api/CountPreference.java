package io.lodestone.api;

import com.google.protobuf.UnknownFieldSet;
import io.lodestone.api.etcdserverpb.RangeRequest;

/**
 * Adds a field of Lodestone's own to a range request with a limit. It says that the client does not
 * need the number of keys beyond the limit, which takes a walk over all of them. Lodestone's
 * servers then count only the keys that they return. Stock etcd ignores the field.
 */
public final class CountPreference {
  /** The number of the field, far from those that etcd assigns. */
  private static final int FIELD = 20_001;

  private CountPreference() {}

  /** Adds the field to {@code request}. */
  public static RangeRequest.Builder skipCount(RangeRequest.Builder request) {
    return request.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .addField(FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build());
  }

  /** Whether the sender of {@code request} does without the count. */
  public static boolean skipsCount(RangeRequest request) {
    return request.getUnknownFields().hasField(FIELD);
  }
}
