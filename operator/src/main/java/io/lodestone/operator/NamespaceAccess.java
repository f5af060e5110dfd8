package io.lodestone.operator;

import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.lodestone.operator.crd.BackupResource;
import java.net.HttpURLConnection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out in which of its namespaces the operator may read the resources. A namespace that is
 * deleted takes the operator's Role with it. Confined to one thread.
 */
final class NamespaceAccess {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceAccess.class);

  private final Set<String> namespaces;
  private final Set<String> forbidden = new HashSet<>();

  NamespaceAccess(Set<String> namespaces) {
    this.namespaces = namespaces;
  }

  /**
   * Returns the namespaces that can be served now, and warns of each that has become forbidden.
   *
   * @throws KubernetesClientException if the API server fails for another reason
   */
  Set<String> permitted(KubernetesClient client) {
    Set<String> permitted = new TreeSet<>();
    for (String namespace : namespaces) {
      if (mayList(client, namespace)) {
        permitted.add(namespace);
        forbidden.remove(namespace);
      } else if (forbidden.add(namespace)) {
        LOG.atWarn()
            .addKeyValue("namespace", namespace)
            .addKeyValue(
                "hint",
                "create the namespace and run helm upgrade, or remove it from operator.namespaces")
            .log("skipping a namespace, because it or the operator's Role in it is missing");
      }
    }
    return permitted;
  }

  private static boolean mayList(KubernetesClient client, String namespace) {
    try {
      client
          .resources(BackupResource.class)
          .inNamespace(namespace)
          .list(new ListOptionsBuilder().withLimit(1L).build());
      return true;
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      return false;
    }
  }
}
