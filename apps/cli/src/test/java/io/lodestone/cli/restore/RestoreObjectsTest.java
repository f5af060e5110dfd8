package io.lodestone.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.Consent;
import io.lodestone.api.Outcome;
import io.lodestone.api.Shortfall;
import io.lodestone.cli.Cli;
import io.lodestone.cli.RunningAgent;
import io.lodestone.cli.process.ExitCodes;
import io.lodestone.kubernetes.apply.ObjectOutcome;
import io.lodestone.kubernetes.apply.ObjectRestore;
import io.lodestone.kubernetes.apply.ObjectRestoreResult;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.client.ApiServerClient;
import io.lodestone.kubernetes.client.Kubeconfig;
import io.lodestone.kubernetes.codec.EncryptionConfiguration;
import io.lodestone.kubernetes.codec.StorageCodec;
import io.lodestone.kubernetes.resource.KeyLayout;
import io.lodestone.kubernetes.resource.LabelSelector;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.storage.Repository;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.CertificateAuthority;
import io.lodestone.testkit.Kubernetes;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in a real control plane with its controllers, found in the backup and undone. */
@Tag("slow")
@EnabledIf("io.lodestone.testkit.Kubernetes#isInstalled")
final class RestoreObjectsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir static Path folder;
  private static CertificateAuthority clients;
  private static BackedUpKubernetes cluster;
  private static RunningAgent agent;

  @BeforeAll
  static void start() throws Exception {
    clients = CertificateAuthority.named("clients", folder);
    cluster =
        new BackedUpKubernetes(
            folder, Kubernetes.apiServers().get(0), "--client-ca-file=" + clients.caFile());
    agent =
        new RunningAgent(folder.resolve("agent.log"), cluster.etcd.endpoints(), cluster.repository);
    cluster.defineCustomTypes();
    cluster.kubernetes.startControllers(
        "namespace",
        "serviceaccount",
        "root-ca-cert-publisher",
        "pvc-protection",
        "endpoint",
        "endpointslice");
    agent.awaitDurable(1);
  }

  @AfterAll
  static void stop() {
    try {
      agent.close();
    } finally {
      cluster.close();
    }
  }

  @Test
  void aDeletedNamespaceComesBackThroughKubectlApply() throws Exception {
    createApplications("piped");
    String then = now();
    cluster.kubectl("delete namespace piped");
    now();
    assertThat(cluster.output("backup diff --kubernetes --from " + then))
        .contains("deployments.apps in piped\n  deleted    cart\n")
        .doesNotContain("events", "leases", "pods");

    String manifests = cluster.output("backup get ns/piped --all -o yaml --for-apply --at " + then);
    cluster.kubectl("apply", manifests);

    assertThat(manifests)
        .doesNotContain("uid", "resourceVersion", "\nstatus:", "kind: Pod\n", "name: default")
        .containsSubsequence(
            "\nkind: Namespace",
            "\nkind: CustomResourceDefinition",
            "\nkind: Secret",
            "\nkind: PersistentVolumeClaim",
            "\nkind: Deployment");
    checkOnlyUidsAndTimesDiffer("piped", then);
  }

  @Test
  void restoresIntoAnotherClusterOnlyIfItsContextIsNamed(@TempDir Path elsewhere) throws Exception {
    cluster.kubectl("create secret generic production -n default");
    String line = "restore objects secret/production -n default --at " + now();
    try (EtcdCluster etcd =
            EtcdCluster.of(EtcdRelease.of("3.5"), elsewhere.resolve("etcd")).start();
        Kubernetes other = Kubernetes.start(elsewhere, etcd.endpoints().get(0))) {
      String kubeconfig = "--kubeconfig=" + other.kubeconfig();

      Cli.Outcome refused = cluster.run(line, kubeconfig);

      assertThat(refused.exitCode()).isOne();
      assertThat(refused.err()).contains("the backup's cluster", "--context");
      assertThat(other.kubectl("get", "secrets", "-A", "-o", "name")).doesNotContain("production");
      cluster.run(line, kubeconfig, "--context=test").succeeded();
      assertThat(other.kubectl("get", "secrets", "-A", "-o", "name")).contains("production");
    }
  }

  @Test
  void namesMissingNamespaceOfRefusedObject() throws Exception {
    cluster.kubectl("create namespace gone");
    cluster.kubectl("create configmap settings -n gone");
    String then = now();
    cluster.kubectl("delete namespace gone");

    Cli.Outcome refused = restore("configmap/settings -n gone --at " + then);

    assertThat(shortfalls(refused)).anyMatch(text -> text.contains("need namespaces/gone"));
    assertThat(refused.out()).contains("restore ns/gone too", "namespaces/gone --all");
    assertThat(cluster.kubectl("get namespaces -o name")).doesNotContain("gone");
  }

  @Test
  void reportsObjectThatIsDeletedAgainDuringTheRestore() throws Exception {
    cluster.kubectl("create configmap pruned -n default");
    now();
    long then = cluster.revision();
    cluster.kubectl("delete configmap pruned -n default");
    ObjectQuery query =
        new ObjectQuery(
            List.of("cm/pruned"), Optional.empty(), false, false, LabelSelector.EVERYTHING);
    Kubeconfig kubeconfig =
        Kubeconfig.read(List.of(cluster.kubernetes.kubeconfig()), Optional.empty());
    try (Repository repository = Repository.open(ObjectStores.open(cluster.repository));
        SelectedObjects selected =
            new SelectedObjects.Source(
                    repository,
                    new LineageResolver(repository, Clock.systemUTC()),
                    KeyLayout.DEFAULT,
                    new StorageCodec(EncryptionConfiguration.NONE),
                    folder)
                .toRestore(query, RecoveryTarget.of(then))) {
      Consumer<ObjectOutcome> prune =
          created ->
              assertThatCode(() -> cluster.kubectl("delete configmap pruned -n default"))
                  .doesNotThrowAnyException();

      Outcome<ObjectRestoreResult> outcome =
          new ObjectRestore(selected, ApiServerClient.connect(kubeconfig), false, prune)
              .run(Consent.NONE);

      assertThat(outcome.shortfalls())
          .extracting(Shortfall::description)
          .singleElement()
          .asString()
          .contains("not found afterwards", "configmaps/pruned");
    }
  }

  @Test
  void aDeletedNamespaceAndItsDefinitionComeBackThroughTheApiServer() throws Exception {
    createApplications("shop");
    String owner = cluster.kubectl("get wg/web -n shop -o jsonpath={.metadata.uid}");
    cluster.kubectl(
        "create -n shop",
        "apiVersion: v1\nkind: Secret\nmetadata: {name: generated, ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: web, controller: true, uid: "
            + owner
            + "}]}");
    cluster.kubectl("patch sa/default -n shop -p {\"imagePullSecrets\":[{\"name\":\"web\"}]}");
    String then = now();
    cluster.kubectl("delete namespace shop");
    cluster.kubectl("delete crd widgets.example.com");

    JsonNode planned = restore("ns/shop --all --dry-run=server --at " + then).succeeded().json();
    assertThat(planned.get("created").asInt()).isEqualTo(46);
    assertThat(cluster.kubectl("get ns,crd,cm,deploy -o name"))
        .doesNotContain("shop", "widgets", "cart");
    JsonNode done = restore("ns/shop --all --at " + then).succeeded().json();

    assertThat(done.get("created").asInt() + done.get("overwritten").asInt()).isEqualTo(46);
    assertThat(done.findValuesAsText("note")).contains("it is managed by Deployment web");
    checkOnlyUidsAndTimesDiffer("shop", then);
    assertThat(
            cluster.kubectl(
                "get secret/generated -n shop -o jsonpath={.metadata.ownerReferences[0].uid}"))
        .isEqualTo(cluster.kubectl("get wg/web -n shop -o jsonpath={.metadata.uid}"));
    assertThat(restore("ns/shop --all --at " + then).succeeded().json().findValuesAsText("result"))
        .containsOnly("same", "skipped");
  }

  @Test
  void aDeletedNamespaceComesBackFromAPackedSnapshot() throws Exception {
    createApplications("packed");
    String then = now();
    Path snapshot = folder.resolve("snapshot.db");
    cluster.etcd.etcdctl("snapshot", "save", snapshot.toString());
    Path packed = folder.resolve("snapshot.db.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
      Files.copy(snapshot, out);
    }
    cluster.kubectl("delete namespace packed");

    Cli.run(
            "restore",
            "objects",
            "ns/packed",
            "--all",
            "--repository=" + packed,
            "--kubeconfig=" + cluster.kubernetes.kubeconfig())
        .succeeded();

    checkOnlyUidsAndTimesDiffer("packed", then);
  }

  @Test
  void whatActsOnceComesOnlyByNameAndWhatIsLostIsNoted() throws Exception {
    cluster.kubectl("create -f ../../operator/chart/crds");
    cluster.kubectl("create -f " + BackedUpKubernetes.FILES.resolve("one-time-definitions.yaml"));
    cluster.kubectl("wait --for=condition=Established crd --all");
    cluster.kubectl("create namespace once");
    cluster.kubectl("create -n once -f " + BackedUpKubernetes.FILES.resolve("one-time.yaml"));
    cluster.kubectl(
        "patch job/done -n once --subresource=status --type=merge -p "
            + "{\"status\":{\"startTime\":\"2026-01-01T00:00:00Z\",\"conditions\":["
            + "{\"type\":\"FailureTarget\",\"status\":\"True\"},"
            + "{\"type\":\"Failed\",\"status\":\"True\"}]}}");
    createOwned("ServiceAccount", "undo-restore", "etcdrestore/undo", "");
    createOwned("ConfigMap", "of-job", "job/done", "");
    createOwned("ConfigMap", "of-ticket", "ticket/first", "");
    createOwned(
        "PersistentVolumeClaim",
        "scratch",
        "pod/web",
        "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}");
    String then = now();
    cluster.kubectl("delete namespace once");
    now();

    Cli.Outcome piped = cluster.run("backup get ns/once --all -o yaml --for-apply --at " + then);
    assertThat(piped.succeeded().out())
        .contains("allocated: id-17")
        .doesNotContain("name: undo", "name: move", "name: nightly", "name: scratch");
    assertThat(piped.err())
        .contains(
            "etcdrestores.lodestone.io/undo in namespace once is skipped: it is a one-off object",
            "of-ticket in namespace once: it loses its owner Ticket first");
    for (String dryRun : List.of("--dry-run=server", "--dry-run=none")) {
      Cli.Outcome incomplete = restore("ns/once --all " + dryRun + " --at " + then);
      assertThat(shortfalls(incomplete))
          .anyMatch(text -> text.contains("are skipped"))
          .anyMatch(text -> text.contains("back, but not as before (configmaps/of-job"));
      assertThat(results(incomplete))
          .contains(
              "skipped undo: it is a one-off object that could run again, so it is restored only if you name it",
              "skipped move: it is a one-off object that could run again, so it is restored only if you name it",
              "skipped nightly: it is a one-off object that could run again, so it is restored only if you name it",
              "skipped undo-restore: it belongs to EtcdRestore undo, a one-off object",
              "skipped scratch: it is managed by Pod web",
              "created of-job: it loses its owner Job done, which is not in the cluster",
              "created of-ticket: ");
    }
    assertThat(results(restore("etcdrestores -n once --at " + then)))
        .allMatch(result -> result.startsWith("skipped"));
    assertThat(cluster.kubectl("get lodestone,backups.velero.io,pvc -n once -o name")).isEmpty();
    assertThat(results(restore("etcdrestore/undo -n once --at " + then).succeeded()))
        .containsExactly(
            "created undo: it is a one-off object, and will run again if it is created");

    String allocated = "get ticket/first -n once -o jsonpath={.status.allocated}";
    assertThat(cluster.kubectl(allocated)).isEqualTo("id-17");
    cluster.kubectl("patch ticket/first -n once --type=merge -p {\"status\":null}");
    assertThat(results(restore("ticket/first -n once --overwrite --at " + then).succeeded()))
        .containsExactly("overwritten first: status.allocated");
    assertThat(cluster.kubectl(allocated)).isEqualTo("id-17");

    checkTheStartOfTheDeletionIsNamed("ns/once");
  }

  /** The namespace was created, and then deleted, so its second version began the deletion. */
  private static void checkTheStartOfTheDeletionIsNamed(String namespace) throws Exception {
    List<JsonNode> versions =
        cluster.run("backup history -o json " + namespace).succeeded().jsonLines();
    assertThat(versions).filteredOn(one -> one.has("deletion")).containsExactly(versions.get(1));
    long start = versions.get(1).get("revision").asLong();
    assertThat(cluster.output("backup history " + namespace))
        .containsPattern(" " + start + " .* put .*the deletion begins");
    assertThat(results(restore(namespace + " --dry-run --at " + versions.get(2).get("revision"))))
        .singleElement()
        .asString()
        .contains("its deletion began at revision " + start, "try revision " + (start - 1));
  }

  private static void createOwned(String kind, String name, String owner, String rest)
      throws Exception {
    String reference =
        cluster.kubernetes.kubectl(
            "get",
            "--namespace=once",
            owner,
            "--output=jsonpath=apiVersion: {.apiVersion}, kind: {.kind}, name: {.metadata.name},"
                + " uid: {.metadata.uid}");
    cluster.kubectl(
        "create -n once",
        String.format(
            Locale.ROOT,
            "apiVersion: v1%nkind: %s%nmetadata: {name: %s, ownerReferences: [{controller: true, %s}]}%n%s",
            kind,
            name,
            reference,
            rest));
  }

  /** Checks that a restore has ended as incomplete, and returns what it lacks. */
  private static List<String> shortfalls(Cli.Outcome outcome) throws Exception {
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCodes.DAMAGE);
    return outcome.json().get("shortfalls").findValuesAsText("description");
  }

  /** Such as {@code skipped web: it is managed by ...}, for each object. */
  private static List<String> results(Cli.Outcome outcome) throws Exception {
    return outcome
        .json()
        .get("objects")
        .valueStream()
        .map(
            row ->
                row.get("result").asText()
                    + " "
                    + row.get("name").asText()
                    + ": "
                    + row.get("note").asText())
        .toList();
  }

  @Test
  void aChangeIsTracedToItsFieldManagerAndUndoneOnlyOnRequest() throws Exception {
    cluster.kubectl("create deployment edited --image=web:1 --replicas=0");
    String then = now();
    cluster.kubectl("set image deployment/edited web=web:2 --field-manager=pipeline");
    String between = now();
    cluster.kubectl("label deployment/edited example.com/tier=front");
    cluster.kubectl("scale deployment/edited --replicas=1");
    now();

    JsonNode fields =
        cluster
            .run("backup diff deployment/edited -o json --from " + then)
            .succeeded()
            .json()
            .get("fields");

    assertThat(fields.findValuesAsText("path"))
        .containsExactly(
            "metadata.labels[\"example.com/tier\"]",
            "spec.replicas",
            "spec.template.spec.containers[name=web].image");
    assertThat(fields.findValuesAsText("manager"))
        .containsExactly("kubectl-label", "kubectl", "pipeline");
    assertThat(Instant.parse(fields.at("/2/time").asText()))
        .isBetween(Instant.parse(then), Instant.parse(between));
    assertThat(cluster.output("backup diff deploy edited --from " + then))
        .contains("image  by pipeline at ", "- \"web:1\"\n      + \"web:2\"");
    assertThat(shortfalls(restore("deploy/edited --at " + then)))
        .singleElement()
        .asString()
        .startsWith("1 object is kept in another version (deployments.apps/edited");
    for (String dryRun : List.of("--dry-run", "--dry-run=server", "--dry-run client")) {
      assertThat(
              restore(dryRun + " deploy/edited --overwrite --at " + then)
                  .succeeded()
                  .json()
                  .get("overwritten")
                  .asInt())
          .isOne();
    }
    assertThat(cluster.kubectl("get deploy/edited -o yaml")).contains("web:2");
    restore("deploy/edited --overwrite --at " + then).succeeded();
    now();
    assertThat(cluster.output("backup diff deploy/edited --from " + then)).isEmpty();
  }

  @Test
  void whatCannotBePutBackIsListedWithItsCauseAndTheRestComes() throws Exception {
    String frozen =
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: frozen}\nimmutable: true\ndata:\n  color: ";
    cluster.kubectl("create", frozen + "blue");
    cluster.kubectl(
        "create",
        "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\nspec: {volumeName: lost, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}");
    cluster.kubectl("create service clusterip old --tcp=80 --clusterip=10.0.0.9");
    cluster.kubectl("create service nodeport port --tcp=80 --node-port=30009");
    String then = now();
    cluster.kubectl("delete cm/frozen svc/old svc/port pvc/data");
    cluster.kubectl("create", frozen + "red");
    cluster.kubectl(
        "create",
        "apiVersion: v1\nkind: Service\nmetadata: {name: new}\nspec: {type: NodePort, clusterIP: 10.0.0.9, ports: [{port: 80, nodePort: 30009}]}");

    Cli.Outcome outcome =
        restore("svc/old svc/port cm/frozen pvc/data cm/never --overwrite --at " + then);

    assertThat(shortfalls(outcome))
        .extracting(text -> text.replaceFirst(" \\(.*", ""))
        .containsExactly(
            "1 object is not restored",
            "3 objects are back, but not as before",
            "1 object is not in the backup at this point");
    assertThat(outcome.json().findValuesAsText("result"))
        .containsExactly("failed", "created", "created", "created");
    assertThat(outcome.out())
        .containsSubsequence(
            "immutable", "its volume lost is gone", "a new cluster IP", "new node ports");
    assertThat(outcome.err()).contains("configmaps/never in namespace default");
  }

  @Test
  void everyKindOfCredentialsLogsIn() throws Exception {
    CertificateAuthority.Identity user = clients.issueRsa("operator");
    Files.writeString(folder.resolve("token"), "admins\r\n");
    Path plugin =
        Files.writeString(
            folder.resolve("log in"),
            "#!/bin/sh\necho 'logging in' >&2\necho \"{\\\"status\\\": {\\\"token\\\": \\\"$1$END\\\"}}\"\n");
    assertThat(plugin.toFile().setExecutable(true)).isTrue();
    for (String credentials :
        List.of(
            "tokenFile: token",
            "client-certificate: operator.crt, client-key-data: "
                + Base64.getEncoder().encodeToString(Files.readAllBytes(user.key())),
            "exec: {command: ./log in, args: [adm], env: [{name: END, value: ins}]}")) {
      assertThat(withKubeconfig("token: admins", credentials).succeeded().out())
          .containsPattern("same +namespaces/default");
    }
    assertThat(withKubeconfig("token: admins", "token: hunter2").err())
        .contains("rejected the credentials")
        .doesNotContain("hunter2");
  }

  @Test
  void theServersCertificateIsVerified() throws Exception {
    assertThat(
            withKubeconfig("certificate-authority: [^}]*", "certificate-authority: clients.crt")
                .err())
        .contains("cannot reach the API server", "not signed by a trusted CA");
    assertThat(withKubeconfig("server:", "tls-server-name: other.test, server:").err())
        .contains("cannot reach the API server", "other.test");
    withKubeconfig("server:", "tls-server-name: api.test, server:").succeeded();
    withKubeconfig("certificate-authority: [^}]*", "insecure-skip-tls-verify: true").succeeded();
  }

  private static Cli.Outcome withKubeconfig(String pattern, String replacement) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("kubeconfig"),
            Files.readString(cluster.kubernetes.kubeconfig()).replaceFirst(pattern, replacement));
    return cluster.run("restore objects ns/default", "--kubeconfig=" + file);
  }

  /** Creates 42 objects of 14 types, and waits for what controllers add. */
  private static void createApplications(String namespace) throws Exception {
    String application = Files.readString(BackedUpKubernetes.FILES.resolve("application.yaml"));
    cluster.kubectl("create namespace " + namespace);
    cluster.kubectl(
        "create -n " + namespace,
        Stream.of("web", "cart", "search")
            .map(name -> application.replace("NAME", name))
            .collect(Collectors.joining()));
    awaitControllers(namespace);
  }

  private static void awaitControllers(String namespace) {
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                cluster.kubectl("get pods,endpoints,sa,cm -o name -n " + namespace).lines().count()
                    == 3 + 3 + 4 + 4);
  }

  private static void checkOnlyUidsAndTimesDiffer(String namespace, String then) throws Exception {
    awaitControllers(namespace);
    now();
    List<JsonNode> changes =
        cluster
            .run("backup diff -o json -n " + namespace + " --from " + then)
            .succeeded()
            .jsonLines();
    assertThat(changes)
        .hasSizeGreaterThan(42)
        .allSatisfy(
            change -> {
              assertThat(change.get("change").asText()).isEqualTo("recreated");
              assertThat(change.findValuesAsText("path"))
                  .allMatch(path -> path.matches(".*uid(\"])?|metadata.creationTimestamp"));
            });
  }

  /** Waits until the backup has everything, and returns that time. */
  private static String now() {
    agent.awaitDurable(cluster.revision());
    return Instant.now().toString();
  }

  private static Cli.Outcome restore(String line) {
    return cluster.run(
        "restore objects -o json " + line, "--kubeconfig=" + cluster.kubernetes.kubeconfig());
  }
}
