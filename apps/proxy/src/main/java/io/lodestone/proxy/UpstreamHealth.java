package io.lodestone.proxy;

import io.grpc.Status;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.ports.http.StoreHealth;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.upstream.Upstream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The proxy is alive while its thread runs, and healthy while a member answers linearizable reads.
 * Alarms do not count, since another proxy would be no better. Thread-safe.
 */
record UpstreamHealth(ProxyThread thread, Upstream upstream) implements StoreHealth {
  @Override
  public CompletableFuture<?> read(boolean serializable) {
    return thread
        .supply(upstream::problem)
        .thenAccept(
            problem -> {
              if (problem.isPresent() && !serializable) {
                throw Status.UNAVAILABLE.withDescription(problem.get()).asRuntimeException();
              }
            });
  }

  @Override
  public List<AlarmMember> alarms() {
    return List.of();
  }

  @Override
  public boolean diskFull() {
    return false;
  }

  @Override
  public Optional<String> fault() {
    return Optional.empty();
  }

  /** Always true: the read fails without a leader, and says which members were tried. */
  @Override
  public boolean hasLeader() {
    return true;
  }

  @Override
  public boolean learns() {
    return false;
  }

  @Override
  public void checked(boolean healthy) {} // the metric upstream_healthy has the result
}
