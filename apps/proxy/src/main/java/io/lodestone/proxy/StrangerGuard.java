package io.lodestone.proxy;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import io.lodestone.api.HarmNotAcceptedException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterGuard;
import io.lodestone.proxy.call.ProxyThread;
import io.lodestone.proxy.upstream.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a proxy from lending its certificate to strangers. A cluster that demands certificates is
 * safe behind a port that demands none only as long as it also demands a login. Thread-safe.
 */
@NullMarked
final class StrangerGuard {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private final ProxyConfig config;
  private final CompletableFuture<Void> refusal = new CompletableFuture<>();
  private volatile boolean needsLogin;

  StrangerGuard(ProxyConfig config) {
    this.config = config;
  }

  /** Fails unless it is known that the proxy would admit nobody whom this cluster turns away. */
  void check(ClientOptions cluster) {
    needsLogin =
        !config.consent().covers(Harm.Kind.LOST_AUTHENTICATION)
            && !config.listeners().demandsCertificates()
            && ClusterGuard.demandsCertificate(cluster);
    if (needsLogin && !ClusterGuard.demandsLogin(cluster)) {
      refuse("no member was found that demands a login");
    }
  }

  /** Completes {@link #refusal} if the cluster stops demanding a login, also after a switch. */
  void watch(Upstream upstream, ProxyThread thread) {
    if (!needsLogin) {
      return;
    }
    thread.repeat(
        INTERVAL,
        () -> {
          try {
            if (upstream.readsWithoutLogin()) {
              refuse("it no longer demands a login");
            }
          } catch (HarmNotAcceptedException e) {
            refusal.completeExceptionally(e);
          }
        });
  }

  CompletableFuture<Void> refusal() {
    return refusal;
  }

  private static void refuse(String finding) {
    Consent.NONE.require(
        List.of(
            new Harm(
                Harm.Kind.LOST_AUTHENTICATION,
                "the proxy shows the cluster a certificate, and "
                    + finding
                    + ", so anybody who reaches the proxy could read and write",
                "demand client certificates, with --cert-file, --key-file and --trusted-ca-file")));
  }
}
