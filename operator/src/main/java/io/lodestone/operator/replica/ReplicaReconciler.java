package io.lodestone.operator.replica;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.client.ClientOptions;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.OwnedObjects;
import io.lodestone.operator.control.ResourceReconciler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ReplicaResource;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a StatefulSet of replicas with a Service in front for each {@code EtcdReplica}, and shows
 * their lag.
 */
public final class ReplicaReconciler extends ResourceReconciler<ReplicaResource> {
  private final BackgroundCalls<ReplicaLag> lags = backgroundCalls("Unreachable");

  public ReplicaReconciler(OperatorContext operator) {
    super(operator);
  }

  @Override
  protected Duration step(ReplicaResource resource) throws IOException {
    if (resource.isMarkedForDeletion()) {
      return ENDED;
    }
    References references = operator.references(resource);
    ClusterResource cluster =
        references.require(ClusterResource.class, resource.getSpec().cluster());
    AccessSettings access = references.cluster(cluster);
    ClientOptions source = access.toCluster(references.secrets().root());
    if (source.endpoints().get(0).tls() != resource.getSpec().tlsSecret().isPresent()) {
      throw new InvalidConfigException(
          "copies are served with TLS exactly if their cluster is",
          "give tlsSecret for a cluster with TLS, and for no other");
    }
    String loginVersion =
        cluster
            .getSpec()
            .loginSecret()
            .map(name -> references.require(Secret.class, name).getMetadata().getResourceVersion())
            .orElse("none");

    OwnedObjects owned = new OwnedObjects(operator.client(), resource);
    ReplicaObjects objects = new ReplicaObjects(resource, owned);
    owned.create(objects.clientService());
    owned.create(objects.headlessService());
    StatefulSet set =
        owned.apply(
            objects.statefulSet(
                operator.pods(), withServerTls(access, resource, references), loginVersion));
    resource.getStatus().endpoint = Optional.of(objects.url(objects.host()));
    return showLag(
        objects, source, Optional.ofNullable(set.getStatus().getReadyReplicas()).orElse(0));
  }

  /** Copies admit the same clients as their cluster, since they hold the same data. */
  private static AccessSettings withServerTls(
      AccessSettings source, ReplicaResource resource, References references) throws IOException {
    if (resource.getSpec().tlsSecret().isEmpty()) {
      return source;
    }
    Secret secret = references.require(Secret.class, resource.getSpec().tlsSecret().get());
    Map<String, String> values = new HashMap<>(source.values());
    Map<String, SecretEntry> files = new HashMap<>(source.files());
    files.put("cert-file", references.secrets().require(secret, "tls.crt"));
    files.put("key-file", references.secrets().require(secret, "tls.key"));
    if (files.containsKey("cert")) {
      values.put("client-cert-auth", "true");
      files.put(
          "trusted-ca-file",
          files.containsKey(AccessSettings.AUTHORITY)
              ? files.get(AccessSettings.AUTHORITY)
              : references.secrets().require(secret, "ca.crt"));
    }
    return new AccessSettings(values, files);
  }

  private Duration showLag(ReplicaObjects objects, ClientOptions source, int readyPods) {
    ReplicaResource resource = objects.resource();
    List<ClientOptions> copies =
        objects.podEndpoints().stream()
            .map(
                pod ->
                    source
                        .withEndpoints(List.of(pod))
                        .withTls(
                            pod.tls() ? source.tls().withServerName(objects.host()) : source.tls()))
            .toList();
    var reply =
        lags.latest(
            resource,
            List.of(source, copies),
            lag -> lag.failure().isEmpty() ? STEADY : SOON,
            () -> ReplicaLag.read(source, copies));
    reply.value().ifPresent(lag -> lag.showIn(resource.getStatus()));
    Optional<Assessment> failure = reply.value().flatMap(ReplicaLag::failure).or(reply::failure);
    if (readyPods < copies.size()) {
      resource.setReady(
          objects
              .owned()
              .podProblem()
              .map(text -> Assessment.no("PodNotRunning", text))
              .or(() -> failure)
              .orElseGet(
                  () ->
                      Assessment.no(
                          "Starting",
                          readyPods
                              + " of "
                              + copies.size()
                              + " pods are ready; their logs say more")));
      return SOON;
    }
    failure
        .or(() -> reply.value().map(lag -> Assessment.yes("Serving", "all copies serve")))
        .ifPresent(resource::setReady);
    return failure.isEmpty() ? STEADY : SOON;
  }
}
