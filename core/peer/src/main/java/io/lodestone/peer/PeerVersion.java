package io.lodestone.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import java.util.Optional;

/**
 * The versions that a member reports at {@code /version}. Immutable.
 *
 * @param server the version of the member's program, for example {@code 3.5.30}
 * @param cluster the version that all members have agreed on, for example {@code 3.5.0}, or {@code
 *     not_decided}
 */
public record PeerVersion(String server, String cluster) {
  private static final String SERVER = "etcdserver";
  private static final String CLUSTER = "etcdcluster";
  private static final String UNDECIDED = "not_decided";

  /** Parses the response of a member. Empty if the text has another form than etcd's. */
  static Optional<PeerVersion> parse(String json) {
    try {
      Struct.Builder fields = Struct.newBuilder();
      JsonFormat.parser().merge(json, fields);
      return fields.containsFields(SERVER) && fields.containsFields(CLUSTER)
          ? Optional.of(
              new PeerVersion(
                  fields.getFieldsOrThrow(SERVER).getStringValue(),
                  fields.getFieldsOrThrow(CLUSTER).getStringValue()))
          : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /** The version that all members have agreed on; empty before that. */
  public Optional<String> agreed() {
    return cluster.equals(UNDECIDED) ? Optional.empty() : Optional.of(cluster);
  }

  String json() {
    return "{\"" + SERVER + "\":\"" + server + "\",\"" + CLUSTER + "\":\"" + cluster + "\"}";
  }
}
