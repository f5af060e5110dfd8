package io.lodestone.proxy.call;

import io.grpc.Metadata;
import io.lodestone.ports.call.Caller;
import java.util.Optional;

/**
 * The metadata of a client's call that the cluster has to see. Calls share something upstream only
 * if the cluster would treat them alike. Immutable; the string form has no token.
 *
 * @param requiresLeader whether the call must fail while the member has no leader
 */
public record CallMetadata(Optional<String> token, boolean requiresLeader) {
  public static final CallMetadata ANONYMOUS = new CallMetadata(Optional.empty(), false);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  static CallMetadata of(Caller caller, Metadata headers) {
    return new CallMetadata(caller.token(), "true".equals(headers.get(HAS_LEADER)));
  }

  public CallMetadata withToken(String other) {
    return new CallMetadata(Optional.of(other), requiresLeader);
  }

  /** The headers of the call to the cluster. */
  public Metadata toHeaders() {
    Metadata headers = new Metadata();
    token.ifPresent(value -> headers.put(TOKEN, value));
    if (requiresLeader) {
      headers.put(HAS_LEADER, "true");
    }
    return headers;
  }

  @Override
  public String toString() {
    return (token.isPresent() ? "with a token" : "anonymous")
        + (requiresLeader ? ", requires a leader" : "");
  }
}
