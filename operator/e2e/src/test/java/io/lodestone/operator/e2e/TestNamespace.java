package io.lodestone.operator.e2e;

import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.EtcdBackupStatus;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ResourceStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Does in one namespace of the node what a person does with kubectl and helm. Thread-safe. */
record TestNamespace(KubernetesNode node, String name) {
  private static final String OF_MINIO = "?region=us-east-1&endpoint=http://10.203.81.9:9000";

  /** Creates the namespace, which admits only pods that meet the restricted standard. */
  void create() {
    node.client()
        .resource(
            new NamespaceBuilder()
                .withNewMetadata()
                .withName(name)
                .addToLabels("pod-security.kubernetes.io/enforce", "restricted")
                .endMetadata()
                .build())
        .create();
  }

  void delete() {
    node.client().namespaces().withName(name).delete();
  }

  static ConditionFactory eventually(String what) {
    return await(what)
        .atMost(KubernetesNode.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @CanIgnoreReturnValue
  String kubectl(String... arguments) {
    return node.kubectl(
        Stream.concat(Stream.of("--namespace=" + name), Stream.of(arguments))
            .toArray(String[]::new));
  }

  void apply(String yaml) {
    node.client().resourceList(yaml).inNamespace(name).forceConflicts().serverSideApply();
  }

  /** Applies a file of {@code docs/examples}, with its repository in the MinIO pod. */
  void applyExample(String file) {
    apply(
        read(KubernetesNode.PROJECT.resolve("docs/examples").resolve(file))
            .replaceAll("s3://backups/([-a-z]+)\\?region=eu-central-1", repository("$1")));
  }

  /** Declares a resource of the operator; {@code spec} has its fields on one line. */
  void declare(String kind, String resource, String spec) {
    apply(
        "apiVersion: lodestone.io/v1alpha1\nkind: "
            + kind
            + "\nmetadata: {name: "
            + resource
            + "}\nspec: {"
            + spec
            + "}");
  }

  /** Declares a backup into the repository of its own name. */
  void declareBackup(String backup, String cluster) {
    declare(
        "EtcdBackup",
        backup,
        "cluster: "
            + cluster
            + ", repository: {address: '"
            + repository(backup)
            + "', credentialsSecret: backups}, accept: [lost-encryption], schedules: {drill: never}");
  }

  void change(Class<? extends HasMetadata> type, String resource, String spec) {
    KubernetesSerialization json = node.client().getKubernetesSerialization();
    node.client()
        .resources(type)
        .inNamespace(name)
        .withName(resource)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            json.asJson(json.unmarshal("spec: {" + spec + "}", Map.class)));
  }

  String repository(String folder) {
    return "s3://backups/" + name + "/" + folder + OF_MINIO;
  }

  void putSecret(String secret, Map<String, String> values) {
    node.client()
        .resource(
            new SecretBuilder()
                .withNewMetadata()
                .withName(secret)
                .withNamespace(name)
                .endMetadata()
                .withStringData(values)
                .build())
        .serverSideApply();
  }

  /** Creates the Secret {@code backups}, with the line end that {@code echo | base64} leaves. */
  void putCredentials() {
    putSecret(
        "backups",
        Map.of("AWS_ACCESS_KEY_ID", "test-access", "AWS_SECRET_ACCESS_KEY", "test-secret\n"));
  }

  /** Installs or upgrades a release of the chart. */
  void install(String release, String... values) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "upgrade",
                "--install",
                release,
                KubernetesNode.CHART.toString(),
                "--namespace=" + name,
                "--values=" + KubernetesNode.resource("values.yaml")));
    if (!LongForm.ENABLED) {
      arguments.add("--values=" + KubernetesNode.resource("short-values.yaml"));
    }
    Stream.of(values).forEach(value -> arguments.add("--set=" + value));
    node.helm(arguments.toArray(String[]::new));
  }

  /** Declares a StatefulSet of stock etcd, and an EtcdCluster of the same name. */
  void declareEtcd(String cluster, int members) {
    declareEtcd(cluster, members, members);
  }

  /** The same with only so many pods. */
  void declareEtcd(String cluster, int members, int replicas) {
    String domain = cluster + "." + name + ".svc";
    String peers =
        IntStream.range(0, members)
            .mapToObj(ordinal -> cluster + "-" + ordinal)
            .map(pod -> pod + "=http://" + pod + "." + domain + ":2380")
            .collect(Collectors.joining(","));
    apply(
        read(KubernetesNode.resource("etcd.yaml"))
            .replace("<name>", cluster)
            .replace("<replicas>", Integer.toString(replicas))
            .replace("<domain>", domain)
            .replace("<peers>", peers));
  }

  /** Connects to every member of a stock etcd, once the operator finds it healthy. */
  EtcdConnection connect(String cluster) {
    awaitReason(ClusterResource.class, cluster, "Healthy");
    return connectToPods("app=" + cluster);
  }

  EtcdConnection connectToPods(String selector) {
    return EtcdConnection.open(
        options(
            pods(selector).stream()
                .map(pod -> pod.getStatus().getPodIP() + ":2379")
                .toArray(String[]::new)));
  }

  /** Connects through a Service, once the node follows it. */
  EtcdConnection connectToService(String service) {
    EtcdConnection connection = EtcdConnection.open(options(address(service)));
    eventually("the Service " + service)
        .ignoreExceptionsInstanceOf(LodestoneException.class)
        .until(() -> connection.revision() > 0);
    return connection;
  }

  String address(String service) {
    return get(Service.class, service).getSpec().getClusterIP() + ":2379";
  }

  private static ClientOptions options(String... endpoints) {
    return ClientOptions.of(endpoints).withTimeouts(Duration.ofSeconds(5), Duration.ofSeconds(20));
  }

  List<Pod> pods(String selector) {
    return node
        .client()
        .pods()
        .inNamespace(name)
        .withLabelSelector(selector)
        .list()
        .getItems()
        .stream()
        .filter(pod -> !pod.isMarkedForDeletion())
        .toList();
  }

  <T extends HasMetadata> T get(Class<T> type, String object) {
    return node.client().resources(type).inNamespace(name).withName(object).require();
  }

  void awaitRollout(String workload) {
    kubectl("rollout", "status", workload, "--timeout=" + KubernetesNode.TIMEOUT.toSeconds() + "s");
  }

  /** Waits until a resource is as {@code expected} says, and returns it. */
  @CanIgnoreReturnValue
  <R extends LodestoneResource<?, ?>> R awaitThat(
      Class<R> type, String resource, Predicate<R> expected) {
    return eventually(HasMetadata.getKind(type) + " " + resource)
        .until(() -> get(type, resource), expected);
  }

  /** Waits until one of a resource's conditions has this reason, for its present spec. */
  @CanIgnoreReturnValue
  <R extends LodestoneResource<?, ?>> R awaitReason(Class<R> type, String resource, String reason) {
    return awaitThat(
        type,
        resource,
        found ->
            found.getStatus().conditions.stream()
                .anyMatch(
                    one ->
                        one.getReason().equals(reason)
                            && one.getObservedGeneration()
                                .equals(found.getMetadata().getGeneration())));
  }

  static String message(LodestoneResource<?, ?> resource) {
    return resource.condition(ResourceStatus.READY).orElseThrow().getMessage();
  }

  @CanIgnoreReturnValue
  EtcdBackupStatus awaitDurable(String backup, long revision) {
    return awaitThat(
            BackupResource.class,
            backup,
            found -> found.getStatus().durableRevision.orElse(0L) >= revision)
        .getStatus();
  }

  /** The objects, the events, and the end of every pod's log. */
  String diagnosis() {
    StringBuilder text = new StringBuilder(kubectl("get", "lodestone,pods,pvc", "--output=wide"));
    text.append(kubectl("events", "--types=Warning"));
    for (Pod pod : Stream.concat(pods("!none").stream(), node.operators().stream()).toList()) {
      text.append("--- ").append(pod.getMetadata().getName()).append('\n');
      try {
        text.append(
            node.kubectl(
                "logs",
                "--namespace=" + pod.getMetadata().getNamespace(),
                pod.getMetadata().getName(),
                "--tail=25"));
      } catch (UncheckedIOException e) {
        text.append(e.getMessage());
      }
    }
    return text.toString();
  }
}
