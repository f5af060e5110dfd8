package io.lodestone.console.monitor;

import io.lodestone.api.ClusterId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.client.ReplicaState;
import io.lodestone.compare.ReplicaProof;
import io.lodestone.console.monitor.ClusterStatus.Sighting;
import io.lodestone.console.request.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Polls one replica. Confined to the poll's thread. */
final class ReplicaProbe {
  /** Polls wait no longer for a replica, since the members' poll waits with them. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Endpoint endpoint;
  private final ClientOptions options;
  private volatile EtcdConnection connection;

  ReplicaProbe(ClientOptions source, Endpoint endpoint) {
    this.endpoint = endpoint;
    this.options = source.withEndpoints(List.of(endpoint)).withTimeouts(TIMEOUT, TIMEOUT);
    this.connection = EtcdConnection.open(options);
  }

  /**
   * @param source what the source had just before
   */
  ReplicaHealth ask(Optional<Sighting> source) {
    try {
      StatusResponse status = connection.status(endpoint);
      long revision = status.getHeader().getRevision();
      Optional<ReplicaProof> proof = ReplicaProof.of(connection);
      Optional<ReplicaState> told = new ReplicaControl(connection).status();
      Optional<ReplicaState> state = told.filter(one -> !one.isPromoted());
      return new ReplicaHealth(
          endpoint.toString(),
          revision,
          source.map(seen -> Math.max(0, seen.revision() - revision)).orElse(0L),
          status.getDbSize(),
          source
              .map(seen -> seen.clusterId().equals(ClusterId.of(status.getHeader())))
              .orElse(true),
          proof.map(ReplicaProof::revision),
          proof.map(ReplicaProof::at),
          Optional.empty(),
          state
              .filter(one -> one.backup().isPresent())
              .map(
                  one ->
                      new ReplicaHealth.Standby(
                          one.paused(), one.delay().toSeconds(), one.stateAt())),
          state.map(
              one -> ReplicaHealth.Promotion.of(one, source.map(Sighting::revision).orElse(0L))),
          told.filter(ReplicaState::isPromoted).isPresent(),
          state.flatMap(ReplicaState::fault));
    } catch (LodestoneException e) {
      Failure failure = Failure.of(e);
      if (!failure.isAbsence()) { // it may copy another cluster now, which this connection refuses
        close();
        connection = EtcdConnection.open(options);
      }
      return ReplicaHealth.silent(endpoint.toString(), failure);
    }
  }

  void close() {
    connection.close();
  }
}
