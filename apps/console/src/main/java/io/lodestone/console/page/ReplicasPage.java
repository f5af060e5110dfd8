package io.lodestone.console.page;

import io.lodestone.console.monitor.ReplicaHealth;
import java.util.List;

/** The replicas of a cluster, from the last poll. */
public record ReplicasPage(List<ReplicaHealth> replicas) {
  public static ReplicasPage load(ConsoleRequest request) {
    return new ReplicasPage(request.cluster().health().replicas());
  }
}
