package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.cli.Cli;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.sandbox.ProgramFolders;
import io.lodestone.sandbox.ProgramRunner;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deletes applications on a real API server, which encrypts a random choice of types at rest.
 * Compares what {@code restore objects} returns with what kubectl showed just before, and checks
 * that no other key of etcd has changed.
 */
@Tag("slow")
@EnabledIf("isInstalled")
final class DeletedObjectsTest {
  private static final long SEED = Long.getLong("lodestone.deletions.seed", 1);
  private static final int SETTINGS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The keys that the control plane writes by itself. */
  private static final Pattern OF_CONTROL_PLANE =
      Pattern.compile(
          "/registry/(leases|masterleases|events|ranges|ipaddresses|replicasets|apiregistration.k8s.io)/.*"
              + "|/registry/pods/.*/web-.*|.*/kube-root-ca.crt|/registry/serviceaccounts/.*/default"
              + "|compact_rev_key");

  @TempDir static Path folder;
  private static final Random random = new Random(SEED);
  private static BackedUpKubernetes cluster;
  private static PausableAgent agent;
  private static Instant clusterTime;
  private static String encryption;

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
    encryption = "--encryption-provider-config=" + drawEncryption();
    cluster = new BackedUpKubernetes(folder, Kubernetes.apiServers().get(0), encryption);
    cluster.kubernetes.startControllers(
        "namespace", "serviceaccount", "root-ca-cert-publisher", "pvc-protection");
    agent =
        new PausableAgent(
            cluster.etcd.endpoints().get(0), cluster.repository, cluster::revision, random);
  }

  private static Path drawEncryption() throws IOException {
    List<String> types = new ArrayList<>(List.of("secrets"));
    Stream.of(
            "namespaces",
            "pods",
            "configmaps",
            "deployments.apps",
            "customresourcedefinitions.apiextensions.k8s.io",
            "gadgets.definition.example.com",
            "gadgets.namespace.example.com")
        .filter(type -> random.nextBoolean())
        .forEach(types::add);
    byte[] key = new byte[32];
    random.nextBytes(key);
    return Files.writeString(
        folder.resolve("encryption.yaml"),
        """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources: [{resources: %s, providers: [{aesgcm: {keys: [{name: one, secret: "%s"}]}}]}]
        """
            .formatted(types, Base64.getEncoder().encodeToString(key)));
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
    boolean takesNamespace = accident == Accident.NAMESPACE || accident == Accident.PRUNE;
    boolean waits = takesNamespace && (accident == Accident.NAMESPACE || random.nextBoolean());
    if (waits) {
      createPodWithFinalizer();
    }
    Map<String, JsonNode> expected = snapshot();
    Set<String> intact = revisions().keySet();

    delete(accident, expected);
    if (waits) {
      awaitWaitingForPod();
      agent.maybeToggle();
      passMinutes();
      releasePod();
    }
    if (takesNamespace) {
      cluster.kubectl("wait --for=delete --timeout=60s namespace/" + namespace);
    } else if (accident != Accident.DELETE_FILE && accident != Accident.HELM_UNINSTALL) {
      cluster.kubectl("label -n " + namespace + " service/web later=good");
      JsonNode labelled = read("svc").get("Service/web");
      expected.put("Service/web", labelled);
    }
    Set<String> deleted = Set.copyOf(Sets.difference(intact, revisions().keySet()));
    agent.maybeToggle();
    deleteAnotherNamespace();
    agent.catchUp();
    if (random.nextBoolean()) {
      agent.merge();
    }
    Map<String, Long> others = revisions();
    Cli.Outcome done = restore(accident);

    String context = "seed " + SEED + ":\n" + done.err() + done.out();
    assertThat(snapshot()).as(context).isEqualTo(expected);
    assertChangedOnly(deleted, others, context);
    assertThat(helm("status", "app")).contains("STATUS: deployed");
  }

  @Test
  void keepsUninstallApartFromTheNamespaceThatFollowedIt() throws Exception {
    install("apart");
    cluster.kubectl("create configmap blog -n apart");
    long uninstall = cluster.revision() + 1;
    cluster.kubectl("delete configmap blog -n apart");
    String undo = "--at=before deletion " + uninstall + "-" + cluster.revision();
    cluster.kubectl("set image deployment/web web=web:2 -n apart");
    Map<String, JsonNode> expected = snapshot();
    cluster.kubectl("delete namespace apart");
    agent.catchUp();
    Map<String, Long> others = revisions();

    Cli.Outcome early = tryRestore("ns/apart --all", undo);

    assertThat(early.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(early.out()).contains("to undo the deletion of namespaces/apart too");
    assertChangedOnly(Set.of(), others, early.out());

    restore("ns/apart --all");
    assertThat(snapshot()).isEqualTo(expected);

    cluster.kubectl("delete configmap settings-0 -n apart");
    others = revisions();
    Cli.Outcome done = restore("ns/apart --all --overwrite", undo);
    assertChangedOnly(Set.of("/registry/configmaps/apart/blog"), others, done.out());
  }

  @Test
  void restoresTerminatingNamespaceOnceItIsGone() throws Exception {
    install("waiting");
    createPodWithFinalizer();
    Map<String, JsonNode> expected = snapshot();
    cluster.kubectl("delete namespace waiting --wait=false");
    awaitWaitingForPod();
    agent.catchUp();

    Cli.Outcome early = tryRestore("ns/waiting --all --dry-run");
    releasePod();
    restore("ns/waiting --all");

    assertThat(early.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(early.out())
        .contains("is still being deleted")
        .doesNotContainPattern("(?m)^same +w");
    assertThat(snapshot()).isEqualTo(expected);
  }

  @Test
  void finishesInterruptedUndoWhenItIsRepeated() throws Exception {
    install("repeated");
    Map<String, JsonNode> expected = snapshot();
    cluster.kubectl("delete namespace repeated");
    agent.catchUp();
    restore("ns/repeated");
    agent.catchUp();

    restore("ns/repeated --all");

    assertThat(snapshot()).isEqualTo(expected);
  }

  @Test
  void refusesToUndoDeletionThatNeverHappened() throws Exception {
    cluster.kubectl("create configmap never-deleted");
    deleteAnotherNamespace();
    agent.catchUp();

    Cli.Outcome refused =
        tryRestore("cm/never-deleted --overwrite", "--at=before the last deletion");

    assertThat(refused.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(refused.err()).contains("no deletion of the selected objects");
  }

  @Test
  void offersDefinitionThatWasDeletedLater() throws Exception {
    install("undefined");
    cluster.kubectl("delete namespace undefined");
    cluster.kubectl("delete crd gadgets." + group);
    agent.catchUp();

    Cli.Outcome done = tryRestore("ns/undefined --all");

    assertThat(done.exitCode()).isEqualTo(ExitCodes.DAMAGE);
    assertThat(done.out()).contains("/gadgets." + group + " --all");
    assertThat(cluster.kubectl("get crd -o name")).doesNotContain(group);
    assertThat(read("cm")).containsKey("ConfigMap/settings-0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"background", "foreground", "orphan"})
  void givesOwnerItsDependentsBack(String cascade) throws Exception {
    namespace = cascade;
    cluster.kubectl("create namespace " + namespace);
    cluster.kubectl("create configmap owner -n " + namespace);
    createOwned("child", "owner");
    createOwned("grandchild", "child");
    createOwned("retired", "owner");
    createOwned("unwanted", "owner");
    cluster.kubectl("delete configmap retired -n " + namespace);
    cluster.kubectl("delete configmap owner --cascade=" + cascade + " -n " + namespace);
    boolean orphans = cascade.equals("orphan");
    if (orphans) {
      cluster.kubectl("delete configmap unwanted -n " + namespace);
    }
    await().atMost(TIMEOUT).until(() -> read("cm").size() == (orphans ? 2 : 0));
    agent.catchUp();

    restore("configmap/owner -n " + namespace);

    assertThat(read("cm").keySet())
        .containsExactlyInAnyOrderElementsOf(
            Stream.of("owner", "child", "grandchild", "unwanted")
                .limit(orphans ? 3 : 4)
                .map(name -> "ConfigMap/" + name)
                .toList());
    assertThat(field("child", "ownerReferences[*].uid")).isEqualTo(field("owner", "uid"));
    assertThat(field("grandchild", "ownerReferences[*].uid")).isEqualTo(field("child", "uid"));
  }

  private void createOwned(String name, String owner) throws Exception {
    cluster.kubectl(
        "create -n " + namespace,
        """
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: %s
          ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: %s, uid: %s}]
        """
            .formatted(name, owner, field(owner, "uid")));
  }

  private String field(String configMap, String path) throws Exception {
    return cluster.kubectl(
        "get -n " + namespace + " cm/" + configMap + " -o jsonpath={.metadata." + path + "}");
  }

  private void createPodWithFinalizer() throws Exception {
    cluster.kubectl(
        "create -n " + namespace,
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: slow, finalizers: [example.com/drain]}
        spec: {containers: [{name: web, image: "web:1"}]}
        """);
  }

  private void awaitWaitingForPod() {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster
                    .kubectl("get -n " + namespace + " pod/slow -o yaml")
                    .contains("deletionTimestamp"));
  }

  private void releasePod() throws Exception {
    cluster.kubectl("patch -n " + namespace + " pod/slow -p {\"metadata\":{\"finalizers\":null}}");
  }

  /** Checks that exactly these keys were created, and that all others are as they were. */
  private static void assertChangedOnly(
      Set<String> created, Map<String, Long> before, String context) {
    MapDifference<String, Long> changes = Maps.difference(before, revisions());
    assertThat(changes.entriesOnlyOnRight().keySet()).as(context).isEqualTo(created);
    assertThat(changes.entriesOnlyOnLeft()).as(context).isEmpty();
    assertThat(changes.entriesDiffering()).as(context).isEmpty();
  }

  /** Returns the revision of each key in etcd. Controllers keep updating Deployments. */
  private static Map<String, Long> revisions() {
    ByteString all = ByteString.copyFrom(new byte[1]);
    RangeRequest request =
        RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setKeysOnly(true).build();
    Map<String, Long> revisions = new TreeMap<>();
    for (KeyValue row :
        KVGrpc.newBlockingStub(cluster.etcd.channel(0)).range(request).getKvsList()) {
      String key = row.getKey().toStringUtf8();
      if (!OF_CONTROL_PLANE.matcher(key).matches()) {
        boolean hasStatus = key.startsWith("/registry/deployments/");
        revisions.put(key, hasStatus ? row.getCreateRevision() : row.getModRevision());
      }
    }
    return revisions;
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
    long revision = revisionOfLastMassDeletion();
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
    assertThat(revision).isGreaterThanOrEqualTo(before);
    assertThat(cluster.output("backup get ns/shop -o yaml --at " + revision, encryption))
        .doesNotContain("deletionTimestamp");
    assertThat(cluster.output("backup get ns/shop -o yaml --at " + (revision + 1), encryption))
        .contains("deletionTimestamp");
  }

  /** Encrypted namespaces and the deletions of other tests make the command list its candidates. */
  private static long revisionOfLastMassDeletion() throws Exception {
    Cli.Outcome plan = cluster.run("restore plan -o json", "--at=before the last mass deletion");
    if (plan.exitCode() == ExitCodes.DONE) {
      return plan.json().get("revision").asLong();
    }
    Matcher listed =
        Pattern.compile(
                plan.err().contains("encryption at rest")
                    ? "certainly intact at revision (\\d+)"
                    : "--at[= ](\\d+)")
            .matcher(plan.err());
    assertThat(listed.find()).as(plan.err()).isTrue();
    return Long.parseLong(listed.group(1));
  }

  private void delete(Accident accident, Map<String, JsonNode> expected) throws Exception {
    switch (accident) {
      case NAMESPACE -> cluster.kubectl("delete --wait=false namespace " + namespace);
      case HELM_UNINSTALL -> helm("uninstall", "app");
      case DELETE_FILE -> cluster.kubectl("delete --ignore-not-found -n " + namespace, manifests());
      case DEFINITION -> cluster.kubectl("delete crd gadgets." + group);
      case LOOP -> deleteSettings(expected);
      case PRUNE -> {
        deleteSettings(expected);
        cluster.kubectl("delete -n " + namespace + " deployment/web service/web");
        cluster.kubectl("delete --wait=false namespace " + namespace);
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
      case PRUNE -> restoreAllCandidates(contents);
      case NAMESPACE ->
          random.nextBoolean()
              ? restore(contents)
              : restore(contents, "--at=before the last mass deletion");
      case DEFINITION -> restore("crd/gadgets." + group + " --all");
      case HELM_UNINSTALL, DELETE_FILE, LOOP -> restore(contents, "--at=before the last deletion");
    };
  }

  /** What was deleted right before the namespace is another deletion, so the command asks. */
  private static Cli.Outcome restoreAllCandidates(String line) {
    Cli.Outcome asked = tryRestore(line);
    assertThat(asked.exitCode()).as(asked.err()).isEqualTo(ExitCodes.FAILED);
    Matcher all = Pattern.compile("from revision (\\d+) to (\\d+)").matcher(asked.err());
    assertThat(all.find()).as(asked.err()).isTrue();
    return restore(line, "--at=before deletion " + all.group(1) + "-" + all.group(2));
  }

  private static Cli.Outcome restore(String line, String... more) {
    return tryRestore(line, more).succeeded();
  }

  private static Cli.Outcome tryRestore(String line, String... more) {
    String options = " --kubeconfig=" + cluster.kubernetes.kubeconfig() + " " + encryption;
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
    return read("deploy,svc,pvc,cm,secret,pods,gadgets." + group);
  }

  private Map<String, JsonNode> read(String types) throws Exception {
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
    objects.keySet().removeIf(name -> name.matches("ConfigMap/kube-root-ca.crt|Pod/web-.*"));
    return objects;
  }
}
