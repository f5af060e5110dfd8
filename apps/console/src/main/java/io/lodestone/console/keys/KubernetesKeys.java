package io.lodestone.console.keys;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.repository.resolve.LineageResolver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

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

  /**
   * Like {@link #overlaps}, for a page that must also work while the cluster fails. The action that
   * the page then offers checks again.
   */
  public static boolean isKnownToOverlap(Cluster cluster, ByteString prefix) {
    try {
      return overlaps(cluster, prefix);
    } catch (LodestoneException e) {
      return false;
    }
  }

  public static boolean contains(Cluster cluster, ByteString key) {
    return key.startsWith(layout(cluster).key("")) && hasApiServer(cluster);
  }

  /** Like {@link #contains}, for many keys. Asks the cluster at most once. */
  public static Predicate<ByteString> of(Cluster cluster) {
    Supplier<Boolean> hasApiServer = Suppliers.memoize(() -> hasApiServer(cluster));
    return key -> key.startsWith(layout(cluster).key("")) && hasApiServer.get();
  }

  /** The objects in a cluster's backup. */
  public static SelectedObjects.Source source(Cluster cluster, LineageResolver resolver, Path spool)
      throws IOException {
    return new SelectedObjects.Source(
        cluster.repository().withReadCache(),
        resolver,
        layout(cluster),
        cluster.config().kubernetes().codec(),
        spool);
  }

  /**
   * The query for the key of one object, or for a folder of one type; empty for any other key. A
   * namespace stands for everything in it.
   */
  public static Optional<ObjectQuery> query(Cluster cluster, ByteString key) {
    boolean folder = key.endsWith(ByteString.copyFromUtf8("/"));
    // A folder is parsed as the key of an object in it, or in one of its namespaces.
    return (folder ? Stream.of("*", "*/*") : Stream.of(""))
        .flatMap(rest -> layout(cluster).parse(key.concat(ByteString.copyFromUtf8(rest))).stream())
        .filter(found -> !found.type().plural().equals("*"))
        .findFirst()
        .map(ref -> query(ref, folder));
  }

  private static ObjectQuery query(ObjectRef ref, boolean folder) {
    Optional<String> namespace =
        Optional.of(ref.namespace()).filter(name -> !name.isEmpty() && !name.equals("*"));
    return new ObjectQuery(
        List.of(folder ? ref.type().qualifiedName() : ref.typeAndName()),
        namespace,
        folder && namespace.isEmpty(),
        !folder && ref.type().equals(BuiltInTypes.NAMESPACES),
        LabelSelector.EVERYTHING);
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
