package io.lodestone.proxy.admin;

import io.grpc.Status;
import io.lodestone.api.FailureText;
import io.lodestone.client.Endpoint;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.upstream.Upstream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches the proxy to another cluster: once a member of it is healthy, and the switch is on disk.
 * If either fails, nothing changes. Confined to the proxy thread.
 */
public final class ClusterSwitch {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSwitch.class);

  private final Upstream upstream;
  private final Consumer<List<Endpoint>> check;
  private final SwitchFile file;
  private final ProxyThread thread;
  private final Executor blocking;
  private final Runnable switched;

  /**
   * @param check fails for endpoints that must not be used
   * @param blocking writes the file
   * @param switched drops whatever is known of the old cluster
   */
  public ClusterSwitch(
      Upstream upstream,
      Consumer<List<Endpoint>> check,
      SwitchFile file,
      ProxyThread thread,
      Executor blocking,
      Runnable switched) {
    this.upstream = upstream;
    this.check = check;
    this.file = file;
    this.thread = thread;
    this.blocking = blocking;
    this.switched = switched;
  }

  /**
   * @param force whether the new cluster may have a lower revision
   */
  CompletableFuture<Void> to(List<Endpoint> endpoints, boolean force) {
    if (Set.copyOf(endpoints).equals(Set.copyOf(upstream.endpoints()))) {
      return CompletableFuture.completedFuture(null);
    }
    check.accept(endpoints);
    return upstream
        .prepareSwitch(endpoints)
        .thenRun(force ? () -> {} : upstream::requireNotBehind)
        .thenRunAsync(() -> record(endpoints), blocking)
        .whenCompleteAsync(
            (done, failure) -> {
              if (failure == null) {
                commit();
              } else {
                upstream.abortSwitch();
              }
            },
            thread);
  }

  private void record(List<Endpoint> endpoints) {
    try {
      file.write(endpoints);
    } catch (IOException e) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "cannot record the switch in --data-dir " + file.dataDir() + ": " + FailureText.of(e))
          .asRuntimeException();
    }
  }

  private void commit() {
    upstream.commitSwitch();
    switched.run();
    LOG.atInfo().addKeyValue("endpoints", upstream.endpoints()).log("switched to another cluster");
  }
}
