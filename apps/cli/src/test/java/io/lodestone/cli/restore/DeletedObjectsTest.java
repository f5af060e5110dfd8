package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.Kubernetes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Deletes applications on a real API server, with Secrets encrypted at rest. Compares what {@code
 * restore objects} returns with what kubectl showed just before.
 */
@Tag("slow")
@EnabledIf("isInstalled")
final class DeletedObjectsTest {
  private static final long SEED = Long.getLong("lodestone.deletions.seed", 1);
  private static final int SETTINGS = 6;

  @TempDir static Path folder;
  private static final Random random = new Random(SEED);
  private static BackedUpKubernetes cluster;
  private static PausableAgent agent;
  private static Instant clusterTime;

  private String namespace;
  private String group;
  private final List<String> settings = new ArrayList<>();
  private int changes;

  enum Accident {
    NAMESPACE,
    HELM_UNINSTALL,
    DELETE_FILE,
    LOOP,
    DEFINITION,
    PRUNE
  }

  static boolean isInstalled() {
    return Kubernetes.isInstalled() && ProgramFolders.find("node-tools", "bin", "helm").isPresent();
  }

  @BeforeAll
  static void start() throws Exception {
    clusterTime = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    cluster =
        new BackedUpKubernetes(
            folder, Kubernetes.apiServers().get(0), BackedUpKubernetes.ENCRYPTION);
    cluster.kubernetes.startControllers(
        "namespace", "serviceaccount", "root-ca-cert-publisher", "pvc-protection");
    agent =
        new PausableAgent(
            cluster.etcd.endpoints().get(0), cluster.repository, cluster::revision, random);
  }

  @AfterAll
  static void stop() throws Exception {
    try {
      agent.close();
    } finally {
      cluster.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoresObjectsAsKubectlShowedThem(Accident accident) throws Exception {
    install(accident.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    change();
    agent.maybeToggle();
    cluster.kubectl(
        "delete -n "
            + namespace
            + " configmap/"
            + settings.remove(0)
            + " gadget."
            + group
            + "/spare");
    passMinutes();
    change();
    agent.maybeToggle();
    change();
    Map<String, JsonNode> expected = snapshot();

    delete(accident, expected);
    agent.maybeToggle();
    deleteAnotherNamespace();
    agent.catchUp();
    if (random.nextBoolean()) {
      agent.merge();
    }
    Cli.Outcome done = restore(accident);

    assertThat(snapshot()).as("seed %d:%n%s%s", SEED, done.err(), done.out()).isEqualTo(expected);
    assertThat(helm("status", "app")).contains("STATUS: deployed");
  }

  @Test
  @Tag("ci")
  void restoresNamespaceWithItsLastChangesAndNamesNextSteps() throws Exception {
    install("shop");
    cluster.kubectl(
        "create",
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: shop}
        spec:
          capacity: {storage: 1Gi}
          accessModes: [ReadWriteOnce]
          hostPath: {path: /data}
          claimRef: {namespace: shop, name: orders, uid: of-the-deleted-claim}
        ---
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: orders, namespace: shop}
        spec: {volumeName: shop, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
        """);
    passMinutes();
    cluster.kubectl("-n shop set image deployment/web web=web:2");
    Map<String, JsonNode> expected = snapshot();
    long before = cluster.revision();
    cluster.kubectl("delete namespace shop");
    agent.catchUp();
    JsonNode whole =
        cluster
            .run("restore plan -o json", "--at=before the last mass deletion")
            .succeeded()
            .json();
    deleteAnotherNamespace();
    agent.catchUp();

    Cli.Outcome alone = restore("ns/shop --dry-run");
    Cli.Outcome done = tryRestore("ns/shop --all");

    assertThat(snapshot()).isEqualTo(expected);
    assertThat(done.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(alone.out()).contains("to restore its objects too, add --all");
    assertThat(done.err()).contains("before the deletion of namespace shop");
    assertThat(done.out().lines().toList())
        .last()
        .asString()
        .startsWith("next:")
        .contains("kubectl patch pv shop");
    long revision = whole.get("revision").asLong();
    assertThat(revision).isGreaterThanOrEqualTo(before);
    assertThat(cluster.output("backup get ns/shop -o yaml --at " + revision))
        .doesNotContain("deletionTimestamp");
    assertThat(cluster.output("backup get ns/shop -o yaml --at " + (revision + 1)))
        .contains("deletionTimestamp");
  }

  private void delete(Accident accident, Map<String, JsonNode> expected) throws Exception {
    switch (accident) {
      case NAMESPACE -> cluster.kubectl("delete namespace " + namespace);
      case HELM_UNINSTALL -> helm("uninstall", "app");
      case DELETE_FILE -> cluster.kubectl("delete --ignore-not-found -n " + namespace, manifests());
      case DEFINITION -> cluster.kubectl("delete crd gadgets." + group);
      case LOOP -> deleteSettings(expected);
      case PRUNE -> {
        deleteSettings(expected);
        cluster.kubectl("delete -n " + namespace + " deployment/web service/web");
        cluster.kubectl("delete namespace " + namespace);
      }
    }
  }

  /** Someone changes the last one while the loop runs. */
  private void deleteSettings(Map<String, JsonNode> expected) throws Exception {
    Collections.shuffle(settings, random);
    for (int i = 0; i < settings.size(); i++) {
      if (i == settings.size() / 2) {
        String last = settings.get(settings.size() - 1);
        changeSetting(last);
        expected.put("ConfigMap/" + last, snapshot().get("ConfigMap/" + last));
        agent.maybeToggle();
      }
      cluster.kubectl("delete -n " + namespace + " configmap " + settings.get(i));
    }
  }

  private Cli.Outcome restore(Accident accident) {
    String contents = "ns/" + namespace + " --all";
    return switch (accident) {
      case NAMESPACE, PRUNE ->
          random.nextBoolean()
              ? restore(contents)
              : restore(contents, "--at=before the last mass deletion");
      case DEFINITION -> restore("crd/gadgets." + group + " --all");
      case HELM_UNINSTALL, DELETE_FILE, LOOP -> restore(contents, "--at=before the last deletion");
    };
  }

  private static Cli.Outcome restore(String line, String... more) {
    return tryRestore(line, more).succeeded();
  }

  private static Cli.Outcome tryRestore(String line, String... more) {
    String options =
        " --kubeconfig=" + cluster.kubernetes.kubeconfig() + " " + BackedUpKubernetes.ENCRYPTION;
    return cluster.run("restore objects " + line + options, more);
  }

  private void install(String name) throws Exception {
    namespace = name;
    group = name + ".example.com";
    cluster.kubectl(
        "create",
        """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: gadgets.GROUP}
        spec:
          group: GROUP
          scope: Namespaced
          names: {plural: gadgets, kind: Gadget}
          versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
            .replace("GROUP", group));
    cluster.kubectl("wait --for=condition=Established crd/gadgets." + group);
    Path chart = Files.createDirectories(folder.resolve(name).resolve("templates")).getParent();
    Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: app, version: 1.0.0}");
    Files.writeString(chart.resolve("templates/app.yaml"), manifests());
    helm("install", "app", chart.toString(), "--create-namespace", "--disable-openapi-validation");
    for (int i = 0; i < SETTINGS; i++) {
      settings.add("settings-" + i);
    }
  }

  private String manifests() {
    StringBuilder all =
        new StringBuilder(
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec: {containers: [{name: web, image: "web:1"}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec: {selector: {app: web}, ports: [{port: 80}]}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
    for (int i = 0; i < SETTINGS; i++) {
      all.append("---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings-" + i + "}\n");
    }
    for (String name : List.of("main", "second", "spare")) {
      all.append(
          "---\napiVersion: " + group + "/v1\nkind: Gadget\nmetadata: {name: " + name + "}\n");
    }
    return all.toString();
  }

  private void change() throws Exception {
    String in = " -n " + namespace;
    changes++;
    switch (random.nextInt(4)) {
      case 0 -> cluster.kubectl("set image deployment/web web=web:" + (changes + 1) + in);
      case 1 -> cluster.kubectl("create secret generic s" + changes + " --from-literal=a=1" + in);
      case 2 -> cluster.kubectl("label gadget." + group + "/main c" + changes + "=yes" + in);
      default -> changeSetting(settings.get(random.nextInt(settings.size())));
    }
  }

  private void changeSetting(String name) throws Exception {
    cluster.kubectl(
        "patch -n "
            + namespace
            + " configmap "
            + name
            + " -p {\"data\":{\"a\":\""
            + random.nextInt()
            + "\"}}");
  }

  /** Moves the cluster's clock on, by renewing a Lease as the control plane does. */
  private static void passMinutes() throws Exception {
    clusterTime = clusterTime.plus(Duration.ofMinutes(5));
    for (Instant time : List.of(clusterTime.minusSeconds(2), clusterTime)) {
      cluster.kubectl(
          "apply -n kube-system",
          "apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: clock}\nspec: {renewTime: \""
              + time.toString().replace("Z", ".000000Z")
              + "\"}");
    }
  }

  private static void deleteAnotherNamespace() throws Exception {
    String name = "ci-" + random.nextInt(1_000_000);
    cluster.kubectl("create namespace " + name);
    cluster.kubectl("-n " + name + " create configmap one");
    cluster.kubectl("delete namespace " + name);
  }

  private String helm(String... arguments) throws Exception {
    Stream<String> program =
        Stream.of(
            "env",
            "HOME=" + folder,
            ProgramFolders.find("node-tools", "bin", "helm").orElseThrow().toString(),
            "--kubeconfig=" + cluster.kubernetes.kubeconfig(),
            "--namespace=" + namespace);
    return ProgramRunner.run(Stream.concat(program, Stream.of(arguments)).toList());
  }

  /** The namespace's objects, without what the server fills in anew. */
  private Map<String, JsonNode> snapshot() throws Exception {
    String types = "deploy,svc,pvc,cm,secret,gadgets." + group;
    Map<String, JsonNode> objects = new TreeMap<>();
    for (JsonNode item :
        new ObjectMapper()
            .readTree(cluster.kubectl("get " + types + " -o json -n " + namespace))
            .get("items")) {
      ObjectNode object = ((ObjectNode) item).without("status");
      ObjectNode metadata = object.withObjectProperty("metadata");
      metadata.remove(List.of("uid", "resourceVersion", "creationTimestamp", "generation"));
      metadata.withObjectProperty("annotations").remove("deployment.kubernetes.io/revision");
      objects.put(item.get("kind").asText() + "/" + metadata.get("name").asText(), object);
    }
    objects.remove("ConfigMap/kube-root-ca.crt");
    return objects;
  }
}
