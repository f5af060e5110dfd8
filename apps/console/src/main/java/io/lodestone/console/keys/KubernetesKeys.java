package io.lodestone.console.keys;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.StoreException;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.kubernetes.resource.KeyLayout;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells which keys of a running cluster belong to a Kubernetes API server. The console never writes
 * these, since the server's caches, admission and controllers would be bypassed. Stateless.
 */
public final class KubernetesKeys {
  /** Every API server writes one of these keys when it first starts. */
  private static final List<String> MARKERS =
      List.of("apiregistration.k8s.io/apiservices/v1.", "namespaces/kube-system");

  private KubernetesKeys() {}

  /** Whether the key, or any key that begins with it, is one of an API server. */
  public static boolean overlaps(Cluster cluster, ByteString prefix) {
    return contains(cluster, prefix)
        || (layout(cluster).key("").startsWith(prefix) && hasApiServer(cluster));
  }

  public static boolean contains(Cluster cluster, ByteString key) {
    return key.startsWith(layout(cluster).key("")) && hasApiServer(cluster);
  }

  /** Like {@link #contains}, for many keys. Asks the cluster at most once. */
  public static Predicate<ByteString> of(Cluster cluster) {
    Supplier<Boolean> hasApiServer = Suppliers.memoize(() -> hasApiServer(cluster));
    return key -> key.startsWith(layout(cluster).key("")) && hasApiServer.get();
  }

  /** A cluster that does not answer counts as one of Kubernetes if it has a kubeconfig. */
  private static boolean hasApiServer(Cluster cluster) {
    if (cluster.config().kubernetes().kubeconfig().isPresent()) {
      return true;
    }
    try {
      return !cluster.health().isDown()
          && MARKERS.stream()
              .anyMatch(
                  marker -> KeyReader.live(cluster, layout(cluster).key(marker), 0).isPresent());
    } catch (StoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return false; // a user for one prefix, who cannot write the API server's keys either
    }
  }

  private static KeyLayout layout(Cluster cluster) {
    return cluster.config().kubernetes().layout();
  }
}
