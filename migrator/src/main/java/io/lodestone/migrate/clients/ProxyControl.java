package io.lodestone.migrate.clients;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.proxypb.ProxyStatusResponse;
import io.lodestone.client.Endpoint;
import io.lodestone.client.ProxyAdminClient;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.ProxyFleet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds and switches a fleet of proxies. Its methods block, and may be repeated. Immutable. */
public record ProxyControl(ProxyFleet fleet) {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyControl.class);

  /**
   * If a cutover takes longer, or its process dies, the writes go to the fenced cluster, which
   * refuses them.
   */
  private static final Duration HOLD = Duration.ofSeconds(30);

  /** Checks that each proxy can be controlled, and reaches a cluster. */
  public List<PreflightCheck> checks() {
    List<PreflightCheck> checks = new ArrayList<>();
    for (Endpoint endpoint : fleet.proxies().endpoints()) {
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
  public void holdWrites() {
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
    for (Endpoint endpoint : fleet.proxies().endpoints()) {
      try (ProxyAdminClient proxy = open(endpoint)) {
        action.accept(proxy);
      }
    }
  }

  private ProxyAdminClient open(Endpoint endpoint) {
    return new ProxyAdminClient(endpoint, fleet.proxies(), Optional.of(fleet.adminToken()));
  }
}
