package io.lodestone.compare;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The revision and time at which a replica last found itself equal to its source. The replica sends
 * them in the trailers of its Status response, as {@code <revision> <time>}. Immutable.
 */
public record ReplicaProof(long revision, Instant at) {
  /** The name of the trailer. */
  public static final String NAME = "lodestone-replica-proof";

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);
  private static final long TIMEOUT_SECONDS = 5;

  /**
   * Requests the last verification of {@code replica}. Empty if there was none since its start, or
   * if the server is no replica.
   */
  public static Optional<ReplicaProof> of(EtcdConnection replica) {
    Endpoint endpoint = replica.endpoints().get(0);
    AtomicReference<Metadata> trailers = new AtomicReference<>(new Metadata());
    Channel channel =
        ClientInterceptors.intercept(
            replica.channel(endpoint),
            MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
    try {
      var unused =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      throw new LodestoneException(
          "Status on " + endpoint + " failed: " + e.getStatus(), "check the replica", e);
    }
    return Optional.ofNullable(trailers.get())
        .map(received -> received.get(KEY))
        .map(ReplicaProof::parse);
  }

  private static ReplicaProof parse(String text) {
    String[] parts = text.split(" ", 2);
    return new ReplicaProof(Long.parseLong(parts[0]), Instant.parse(parts[1]));
  }

  /** Returns the value of the trailer. */
  public String toText() {
    return revision + " " + at;
  }
}
