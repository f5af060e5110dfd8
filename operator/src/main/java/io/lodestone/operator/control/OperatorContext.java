package io.lodestone.operator.control;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.WorkloadIdentity;
import io.lodestone.operator.crd.LodestoneResource;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;

/**
 * What every controller is given. Thread-safe.
 *
 * @param identity the name of this operator among others: that of its pod
 * @param background runs calls to clusters and repositories
 */
public record OperatorContext(
    KubernetesClient client,
    String identity,
    PodTemplates pods,
    Path secretsDirectory,
    ExecutorService background,
    WorkloadIdentity workloadIdentity) {
  public References references(LodestoneResource<?, ?> resource) {
    return new References(client, resource.namespace(), secretsDirectory, workloadIdentity);
  }
}
