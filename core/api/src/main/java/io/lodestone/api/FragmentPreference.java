package io.lodestone.api;

import com.google.protobuf.UnknownFieldSet;
import io.lodestone.api.etcdserverpb.WatchCreateRequest;

/**
 * Adds a field of Lodestone's own to a watch request. It says that the client accepts large
 * responses in fragments if the server can split them cheaply. Lodestone's servers can, so they
 * obey the field. Stock etcd needs minutes to split very many events. It ignores the field, and
 * splits responses only if the request sets etcd's own field {@code fragment}.
 */
public final class FragmentPreference {
  /** The number of the field, far from those that etcd assigns. */
  private static final int FIELD = 20_001;

  private FragmentPreference() {}

  /** Adds the field to {@code request}. */
  public static void add(WatchCreateRequest.Builder request) {
    request.setUnknownFields(
        UnknownFieldSet.newBuilder()
            .addField(FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build());
  }

  /** Whether the sender of {@code request} accepts fragments from this server. */
  public static boolean takesFragments(WatchCreateRequest request) {
    return request.getFragment() || request.getUnknownFields().hasField(FIELD);
  }
}
