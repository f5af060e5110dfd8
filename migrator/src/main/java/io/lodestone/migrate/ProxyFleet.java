package io.lodestone.migrate;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxies through which all clients reach the cluster. They hold writes during a cutover, and
 * are then switched to the other side, so clients see no error and need no change. Immutable; the
 * string form has no token. Its methods block, and may be repeated.
 *
 * @param proxies their addresses and TLS settings
 */
public record ProxyFleet(ClientOptions proxies, String adminToken) {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyFleet.class);

  /**
   * If a cutover takes longer, or its process dies, the writes go to the fenced cluster, which
   * refuses them.
   */
  private static final Duration HOLD = Duration.ofSeconds(30);

  /** Checks that each proxy can be controlled, and reaches a cluster. */
  List<PreflightCheck> checks() {
    List<PreflightCheck> checks = new ArrayList<>();
    for (Endpoint endpoint : proxies.endpoints()) {
      try (ProxyAdminClient proxy = open(endpoint)) {
        ProxyStatusResponse status = proxy.status();
        String uses = endpoint + " uses " + String.join(",", status.getEndpointsList());
        checks.add(
            status.getHealthy()
                ? PreflightCheck.fine("proxy", uses)
                : PreflightCheck.warning(
                    "proxy", uses + ", where no member is healthy", "see the proxy's log"));
      } catch (LodestoneException e) {
        checks.add(PreflightCheck.problem("proxy", e));
      }
    }
    return checks;
  }

  /** When this returns, no write through a proxy is under way. */
  void holdWrites() {
    forEach(proxy -> proxy.holdWrites(HOLD));
  }

  /**
   * Switches all proxies before any releases its writes, so that none still reads the old cluster
   * then.
   */
  void switchTo(List<Endpoint> cluster) {
    // The migration has compared both sides. Since then, leases may have expired on the old one.
    forEach(proxy -> proxy.forceSwitch(cluster));
    releaseWrites();
  }

  /** A proxy that cannot be reached ends its hold by itself. */
  void releaseWrites() {
    forEach(
        proxy -> {
          try {
            proxy.releaseWrites();
          } catch (LodestoneException e) {
            LOG.atWarn()
                .addKeyValue("reason", FailureText.reason(e))
                .log("cannot release a proxy's writes; its hold expires within 30 s");
          }
        });
  }

  private void forEach(Consumer<ProxyAdminClient> action) {
    for (Endpoint endpoint : proxies.endpoints()) {
      try (ProxyAdminClient proxy = open(endpoint)) {
        action.accept(proxy);
      }
    }
  }

  private ProxyAdminClient open(Endpoint endpoint) {
    return new ProxyAdminClient(endpoint, proxies, Optional.of(adminToken));
  }

  /**
   * A fence that holds the writes at the proxies before {@code fence} goes up. Lowering it releases
   * nothing.
   */
  Fence around(Fence fence) {
    return new Fence() {
      @Override
      public void prepare() {
        Preflight.requireNoProblem(checks());
        fence.prepare();
      }

      @Override
      public long raise() throws IOException, InterruptedException {
        holdWrites();
        return fence.raise();
      }

      @Override
      public void lower() throws IOException, InterruptedException {
        fence.lower();
      }

      @Override
      public boolean stopsReplay() {
        return fence.stopsReplay();
      }
    };
  }

  /** A switch that moves the proxies, and then whatever {@code others} moves. */
  ClientSwitch before(ClientSwitch others, ClientOptions source, ClientOptions destination) {
    return new ClientSwitch() {
      @Override
      public void toDestination() throws IOException, InterruptedException {
        switchTo(destination.endpoints());
        others.toDestination();
      }

      @Override
      public void toSource() throws IOException, InterruptedException {
        switchTo(source.endpoints());
        others.toSource();
      }
    };
  }

  @Override
  public String toString() {
    return "proxies " + proxies.endpoints();
  }
}
