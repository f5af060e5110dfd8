package io.lodestone.console.action;

import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.ReplicaControl;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.monitor.ReplicaHealth;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.ShellCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * One of the replicas that a cluster's settings name. No other address is ever called. Immutable.
 */
@NullMarked
record ConfiguredReplica(Cluster cluster, Endpoint endpoint) {
  /** A call to the replica. */
  interface Call<T> {
    T on(ReplicaControl control) throws InterruptedException;
  }

  static ConfiguredReplica named(Cluster cluster, Parameters parameters) {
    String name = parameters.required("replica");
    return cluster.config().replicas().stream()
        .filter(endpoint -> endpoint.toString().equals(name))
        .findFirst()
        .map(endpoint -> new ConfiguredReplica(cluster, endpoint))
        .orElseThrow(
            () ->
                RequestException.notFound(
                    "this cluster has no replica " + name, "choose one on the page Replicas"));
  }

  /** What it has answered to the last poll. */
  Optional<ReplicaHealth> health() {
    return cluster.health().replicas().stream()
        .filter(one -> one.endpoint().equals(endpoint.toString()))
        .findFirst();
  }

  <T> T call(Call<T> call) throws InterruptedException {
    try (EtcdConnection replica = connect()) {
      return call.on(new ReplicaControl(replica));
    }
  }

  /** Runs an operation on the replica, which stays connected until that has ended. */
  <R> R run(JobRunner runner, Function<ReplicaControl, Operation<Plan, R>> operation)
      throws IOException, InterruptedException {
    try (EtcdConnection replica = connect()) {
      return runner.run(operation.apply(new ReplicaControl(replica)));
    }
  }

  private EtcdConnection connect() {
    return EtcdConnection.open(cluster.config().source().withEndpoints(List.of(endpoint)));
  }

  ShellCommand command(String name) {
    return CommandLines.withCluster(
        new ShellCommand("lodestone replica " + name).option("--replica", endpoint), cluster);
  }
}
