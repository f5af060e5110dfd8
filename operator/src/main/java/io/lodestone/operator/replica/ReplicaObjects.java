package io.lodestone.operator.replica;

import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.lodestone.client.Endpoint;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.OwnedObjects;
import io.lodestone.operator.control.PodTemplates;
import io.lodestone.operator.crd.EtcdReplicaSpec;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ReplicaResource;
import io.lodestone.settings.Durations;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The StatefulSet and the Services of an {@code EtcdReplica}. */
record ReplicaObjects(ReplicaResource resource, OwnedObjects owned) {
  static final int CLIENT_PORT = 2379;
  private static final int METRICS_PORT = 2381;

  String name() {
    return resource.name() + "-replica";
  }

  private String headlessName() {
    return name() + "-pods";
  }

  /** The name at which clients find any of the copies. */
  String host() {
    return name() + "." + resource.namespace() + ".svc";
  }

  List<Endpoint> podEndpoints() {
    String domain = "." + headlessName() + "." + resource.namespace() + ".svc";
    return IntStream.range(0, resource.getSpec().replicas())
        .mapToObj(ordinal -> new Endpoint(name() + "-" + ordinal + domain, CLIENT_PORT, hasTls()))
        .toList();
  }

  private boolean hasTls() {
    return resource.getSpec().tlsSecret().isPresent();
  }

  String url(String host) {
    return (hasTls() ? "https://" : "http://") + host + ":" + CLIENT_PORT;
  }

  Service clientService() {
    return service(name(), "client", CLIENT_PORT);
  }

  Service headlessService() {
    Service service = service(headlessName(), "metrics", METRICS_PORT);
    service.getSpec().setClusterIP("None");
    service.getSpec().setPublishNotReadyAddresses(true);
    return service;
  }

  private Service service(String name, String portName, int port) {
    return new ServiceBuilder()
        .withMetadata(owned.metadata(name))
        .withNewSpec()
        .withSelector(owned.labels())
        .addNewPort()
        .withName(portName)
        .withPort(port)
        .endPort()
        .endSpec()
        .build();
  }

  /**
   * @param flags those for the source or the repository, and for the copies' own TLS
   * @param keys those of the repository's store, which a copy gets as variables
   * @param loginVersion changes with the password, which a copy reads at its start only
   */
  StatefulSet statefulSet(
      PodTemplates templates, AccessSettings flags, List<SecretEntry> keys, String loginVersion) {
    PodTemplateSpec pod =
        templates.running(arguments(flags), owned.labels(), flags.files().values());
    pod.setMetadata(
        pod.getMetadata()
            .edit()
            .addToAnnotations(LodestoneResource.GROUP + "/login-version", loginVersion)
            .build());
    pod.getSpec().setAutomountServiceAccountToken(false);
    keys.forEach(key -> addVariable(pod, key));
    PodTemplates.mount(pod, PodTemplates.DATA_VOLUME, PodTemplates.DATA);
    // A copy serves serializable reads and watches also while its source is away.
    PodTemplates.container(pod)
        .setReadinessProbe(
            new ProbeBuilder()
                .withPeriodSeconds(2)
                .withTimeoutSeconds(5)
                .withNewHttpGet()
                .withPath("/health?serializable=true&exclude=NOSPACE")
                .withNewPort(METRICS_PORT)
                .endHttpGet()
                .build());

    return statefulSet(pod);
  }

  /** Returns the StatefulSet with the pods that {@code running} has. */
  StatefulSet keepingPodsOf(StatefulSet running) {
    return statefulSet(running.getSpec().getTemplate());
  }

  private StatefulSet statefulSet(PodTemplateSpec pod) {
    // A promoted copy has the only data of a cluster.
    String retention =
        resource.getSpec().promote().isPresent() || resource.getStatus().promoted
            ? "Retain"
            : "Delete";
    ObjectMeta claim = new ObjectMetaBuilder().withName(PodTemplates.DATA_VOLUME).build();
    return new StatefulSetBuilder()
        .withMetadata(owned.metadata(name()))
        .withNewSpec()
        .withReplicas(resource.getSpec().replicas())
        .withServiceName(headlessName())
        .withPodManagementPolicy("Parallel")
        .withNewSelector()
        .withMatchLabels(owned.labels())
        .endSelector()
        .withTemplate(pod)
        .withVolumeClaimTemplates(PodTemplates.claim(claim, resource.getSpec().storage()))
        .withNewPersistentVolumeClaimRetentionPolicy(retention, retention)
        .endSpec()
        .build();
  }

  private List<String> arguments(AccessSettings access) {
    Map<String, String> flags = new TreeMap<>(access.section(SecretEntry.MOUNTED));
    flags.put("data-dir", PodTemplates.DATA.resolve("replica").toString());
    flags.put("listen-client-urls", url("0.0.0.0"));
    flags.put("advertise-client-urls", url(host()));
    flags.put("listen-metrics-urls", "http://0.0.0.0:" + METRICS_PORT);
    resource
        .getSpec()
        .standby()
        .ifPresentOrElse(
            standby -> addFlags(standby, flags),
            () -> flags.put("forward", Boolean.toString(resource.getSpec().forward())));
    resource
        .getSpec()
        .verifyInterval()
        .ifPresent(
            text -> flags.put("verify-interval", Durations.positive(text).toMillis() + "ms"));
    return Stream.concat(
            Stream.of("replica"),
            flags.entrySet().stream().map(flag -> "--" + flag.getKey() + "=" + flag.getValue()))
        .toList();
  }

  private void addFlags(EtcdReplicaSpec.StandbySpec standby, Map<String, String> flags) {
    Instant created = Instant.parse(resource.getMetadata().getCreationTimestamp());
    standby
        .at()
        .ifPresentOrElse(
            text -> flags.put("at", ReplicaPoints.fixed(text, created)),
            () -> flags.put("follow", "true"));
    standby
        .delay()
        .ifPresent(text -> flags.put("delay", Durations.positive(text).toMillis() + "ms"));
    standby.lineage().ifPresent(name -> flags.put("lineage", name));
    flags.put("from-repository", Objects.requireNonNull(flags.remove("address")));
  }

  private static void addVariable(PodTemplateSpec pod, SecretEntry entry) {
    PodTemplates.container(pod)
        .getEnv()
        .add(
            new EnvVarBuilder()
                .withName(entry.key())
                .withNewValueFrom()
                .withNewSecretKeyRef(entry.key(), entry.secret(), false)
                .endValueFrom()
                .build());
  }
}
