package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.microsoft.playwright.Locator;
import io.lodestone.api.KeyRange;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.testkit.Kubernetes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Does for the objects of a real API server what {@link UndoInBrowserTest} does for keys. No
 * controller runs, so only the console and the API server itself write.
 */
@NullMarked
@Tag("slow")
@EnabledIf("io.lodestone.console.KubernetesInBrowserTest#isPossible")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ObjectUndoInBrowserTest {
  private static final String PROD = "/clusters/prod";

  /** The API server renews these all the time. */
  private static final List<String> HEARTBEATS =
      List.of(
          "/registry/masterleases/",
          "/registry/peerserverleases/",
          "/registry/leases/kube-system/apiserver-",
          "compact_rev_key");

  @AutoClose private final Chromium chromium = new Chromium();
  private Stage stage;
  private Client etcd;
  private Kubernetes kubernetes;
  private Visitor visitor;
  private int namespaces;
  private String namespace;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    stage = new Stage(folder);
    String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
    etcd = stage.client(endpoint);
    kubernetes = Kubernetes.start(Files.createDirectory(stage.path("kubernetes")), endpoint);
    stage.closeLater(kubernetes::close);
    stage.settings(
        """
        clusters:
          prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}
        console: {clusters: {prod: {kubeconfig: %s}}}
        """,
        endpoint, kubernetes.kubeconfig());
    stage.agent();
    awaitBackup();
    stage.console();
    visitor = chromium.visit(stage.link());
    stage.closeLater(visitor::close);
  }

  @AfterAll
  void stop() throws IOException {
    stage.close();
  }

  @BeforeEach
  void createNamespace() throws Exception {
    namespace = "shop" + namespaces++;
    String objects =
        Stream.of("prices", "edited", "later")
            .map(
                name ->
                    "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: "
                        + name
                        + "}, data: {state: old}}")
            .collect(
                Collectors.joining(
                    "",
                    "apiVersion: v1\nkind: Namespace\nmetadata: {name: " + namespace + "}",
                    ""));
    kubectl("create -f " + Files.writeString(stage.path("objects.yaml"), objects));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", PROD, PROD + "/restore"})
  void bringsBackOnlyTheDeletionOfARow(String page) throws Exception {
    kubectl("delete configmap prices");
    awaitBackup();
    previewRow(page, "configmaps/" + namespace + "/prices").sees("1 created");

    // The row means the same, whatever happens before it is confirmed.
    makeGoodChanges();

    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  @Test
  void undoesOnlyOneDeletionAmongChanges() throws Exception {
    long before = etcd.connection().revision();
    kubectl("delete configmap prices");
    makeGoodChanges();

    previewOldestChange(before);

    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  @Test
  void undoesOnlyOneUpdateAmongChanges() throws Exception {
    long before = etcd.connection().revision();
    setState("prices", "wrong");
    makeGoodChanges();

    previewOldestChange(before);

    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys?prefix=%s&", "changes?prefix=%s&", "key?key=%sprices&"})
  void bringsBackWhatAPageShowsOfThePast(String page) throws Exception {
    kubectl("delete configmap later");
    long then = etcd.connection().revision();
    kubectl("delete configmap prices");
    kubectl("create configmap new");
    awaitBackup();

    visitor
        .open(PROD + "/" + page.replace("%s", key("")) + "at=" + then)
        .follow("Bring this back…");

    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  @Test
  void bringsBackOnlyTheObjectThatIsNamed() throws Exception {
    kubectl("delete configmap prices");
    makeGoodChanges();

    visitor
        .open(PROD + "/restore")
        .type("Objects", "configmap/prices")
        .type("Namespace", namespace)
        .press("Preview…");

    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  @Test
  void offersMissingNamespaceAsAnUndoOfItsOwn() throws Exception {
    kubectl("delete configmap prices");
    setState("edited", "good");
    deleteNamespace();
    awaitBackup();
    Map<String, Long> untouched = modRevisions();

    String row = "configmaps/" + namespace + "/prices";
    previewRow(PROD, row).sees("This needs", "which is gone too").follow("Bring that back first…");
    visitor.sees("Which deletion do you mean?", "namespace " + namespace + ", 2 objects");
    assertThat(modRevisions()).isEqualTo(untouched);
    visitor.follow("Choose…");

    confirmAndJudge("/registry/namespaces/" + namespace, key("edited"), key("later"));
    assertThat(state("edited")).isEqualTo("good");

    previewRow(PROD, row).seesNo("which is gone too");
    confirmAndJudge(key("prices"));
    assertThat(state("prices")).isEqualTo("old");
  }

  private void makeGoodChanges() throws Exception {
    setState("edited", "good");
    kubectl("delete configmap later");
    awaitBackup();
  }

  /** Takes the steps of the namespace controller too. */
  private void deleteNamespace() throws Exception {
    kubectl("delete namespace " + namespace + " --wait=false");
    kubectl("delete configmaps --all");
    Path finalized =
        Files.writeString(
            stage.path("finalized.json"),
            "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \""
                + namespace
                + "\"}}");
    kubectl("replace --raw /api/v1/namespaces/" + namespace + "/finalize -f " + finalized);
  }

  private Visitor previewRow(String page, String deletion) {
    visitor
        .open(page)
        .page()
        .locator(".deletions li")
        .filter(new Locator.FilterOptions().setHasText(deletion))
        .locator(".button")
        .click();
    return visitor.sees("What this will do");
  }

  private void previewOldestChange(long after) {
    visitor
        .open(PROD + "/changes?prefix=" + key("") + "&at=" + after)
        .page()
        .locator("a.undo")
        .last()
        .click();
  }

  /** A restored object gets a new uid, so this judges which keys were written, not their bytes. */
  private void confirmAndJudge(String... written) throws IOException {
    UndoButton button = new UndoButton(stage, visitor);
    Map<String, Long> before = modRevisions();

    button.doubleClick();
    Map<String, Long> after = modRevisions();
    assertThat(after).containsKeys(written);
    assertThat(Sets.symmetricDifference(before.entrySet(), after.entrySet()))
        .extracting(Map.Entry::getKey)
        .containsOnly(written);

    button.pressAfterBack();
    assertThat(modRevisions()).as("the keys after Back").isEqualTo(after);
  }

  private Map<String, Long> modRevisions() {
    KeyRange all = KeyRange.all();
    RangeRequest keys =
        RangeRequest.newBuilder().setKey(all.start()).setRangeEnd(all.end()).build();
    return Maps.filterKeys(
        etcd.connection().range(keys).getKvsList().stream()
            .collect(
                Collectors.toMap(row -> row.getKey().toStringUtf8(), row -> row.getModRevision())),
        key -> HEARTBEATS.stream().noneMatch(key::startsWith));
  }

  private String key(String configMap) {
    return "/registry/configmaps/" + namespace + "/" + configMap;
  }

  private String state(String configMap) throws Exception {
    return kubernetes.kubectl(
        "-n", namespace, "get", "configmap", configMap, "-ojsonpath={.data.state}");
  }

  private void setState(String configMap, String state) throws Exception {
    kubectl("patch configmap " + configMap + " -p {\"data\":{\"state\":\"" + state + "\"}}");
  }

  private void kubectl(String line) throws Exception {
    kubernetes.kubectl((line + " -n " + namespace).split(" ", -1));
  }

  private void awaitBackup() {
    stage.awaitBackup("backups", etcd.connection().revision());
  }
}
