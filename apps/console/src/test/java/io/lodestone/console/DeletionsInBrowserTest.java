package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.Route;
import io.lodestone.backup.daemon.AgentDaemon;
import io.lodestone.testkit.Kubernetes;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Brings deleted things back by the links of the overview and of Restore. */
@Tag("slow")
@EnabledIf(Chromium.IS_INSTALLED)
final class DeletionsInBrowserTest {
  private static final String OVERVIEW = "/clusters/prod";
  private static final String RESTORE = OVERVIEW + "/restore";
  private static final String SETTINGS =
      """
      clusters:
        prod: {source: {endpoints: %s}, repository: 'file:FOLDER/backups', flush-interval: 100ms}
      """;
  private static final String CLAIM =
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: disk}
      spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /data}}
      ---
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data, namespace: shop}
      spec: {volumeName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
      """;

  static boolean hasKubernetes() {
    return Chromium.isInstalled() && Kubernetes.isInstalled();
  }

  @Test
  void bringsBackKeysAndSaysWhatIsNotBack(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder);
        Chromium chromium = new Chromium()) {
      String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
      Client etcd = stage.client(endpoint);
      stage.settings(SETTINGS, endpoint);
      AgentDaemon agent = stage.agent();
      Stream.of("/apisix/routes/1", "/apisix/routes/2", "/apisix/routes/3", "/jobs/a", "/jobs/b")
          .forEach(key -> etcd.put(key, "old"));
      etcd.putWithLease("/jobs/lock", "held");
      etcd.put("/flags/dark", "on");
      etcd.fill("/cache/", 200);
      stage.awaitBackup("backups", etcd.put("/flags/dark-mode", "on"));
      etcd.deletePrefix("/apisix/routes/1");
      etcd.deletePrefix("/apisix/routes/2");
      etcd.put("/apisix/routes/3", "changed during the deletion");
      etcd.deletePrefix("/apisix/routes/3");
      etcd.deletePrefix("/jobs/");
      etcd.deletePrefix("/cache/");
      stage.awaitBackup("backups", etcd.deletePrefix("/flags/dark-mode"));
      etcd.put("/jobs/a", "new");
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        opensEveryLink(visitor, "/", "200 keys below /cache/");
        opensEveryLink(visitor, OVERVIEW, "3 keys below /apisix/routes/");
        opensEveryLink(visitor, RESTORE, "3 keys below /apisix/routes/");
        opensEveryLink(visitor, RESTORE + "?target=recover", "200 keys that begin with /cache/");
        keepsItsPlaceWhileDeletionsLoad(visitor);

        preview(visitor.open("/"), "/flags/dark-mode").confirm("Bring back").follow("Continue");
        preview(visitor.open(OVERVIEW), "/apisix/routes/")
            .sees("Creates 3 missing keys", "--at 'before deletion ")
            .confirm("Bring back");
        preview(visitor.open(RESTORE), "/jobs/")
            .press("Bring back")
            .sees("Not everything is back.", "newer value: /jobs/a", "1 key had a lease")
            .seesNo("Done.")
            .inspect("partly-back");
        visitor
            .open(RESTORE)
            .type("Key prefix", "/cache/")
            .press("Preview…")
            .sees("before the deletion of 200 keys below /cache/")
            .confirm("Bring back");
        visitor
            .open(OVERVIEW + "/actions/restore-prefix?prefix=/apisix/&at=before+the+last+deletion")
            .sees("before the deletion of 3 keys below /apisix/routes/");
        etcd.put("/last", "1");
        stage.awaitBackup("backups", etcd.deletePrefix("/last"));
        visitor.open(OVERVIEW).sees("/last").seesNo("/apisix/routes/").seesNo("/cache/");

        agent.close();
        visitor.sees("The backup ends at revision");
        preview(visitor.open(RESTORE), "/last").sees("The backup ends at revision");
      }
      assertThat(etcd.get("/apisix/routes/1")).contains("old");
      assertThat(etcd.get("/apisix/routes/2")).contains("old");
      assertThat(etcd.get("/apisix/routes/3")).contains("changed during the deletion");
      assertThat(etcd.get("/flags/dark-mode")).contains("on");
      assertThat(etcd.get("/cache/199")).isPresent();
      assertThat(etcd.get("/jobs/a")).contains("new");
      assertThat(etcd.get("/jobs/b")).contains("old");
      assertThat(etcd.get("/jobs/lock")).isEmpty();
    }
  }

  @Test
  @EnabledIf("hasKubernetes")
  void bringsBackNamespaceAsItWasAndEndsWithNextStep(@TempDir Path folder) throws Exception {
    try (Stage stage = new Stage(folder);
        Chromium chromium = new Chromium()) {
      String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
      Client etcd = stage.client(endpoint);
      Kubernetes kubernetes =
          Kubernetes.start(Files.createDirectory(stage.path("kubernetes")), endpoint);
      stage.closeLater(kubernetes::close);
      kubernetes.startControllers("namespace", "persistentvolume-binder", "pvc-protection");
      stage.settings(
          SETTINGS + "console: {clusters: {prod: {kubeconfig: %s}}}",
          endpoint,
          kubernetes.kubeconfig());
      stage.agent();
      for (String namespace : List.of("shop", "ci-17")) {
        kubernetes.kubectl("create", "namespace", namespace);
        kubernetes.kubectl("-n", namespace, "create", "configmap", "prices", "--from-literal=a=1");
      }
      kubernetes.kubectl("create", "configmap", "single", "--from-literal=b=2");
      kubernetes.kubectl("-n", "shop", "create", "deployment", "web", "--image=web:1");
      kubernetes.kubectl("apply", "-f", Files.writeString(stage.path("pv.yaml"), CLAIM).toString());
      kubernetes.kubectl("-n", "shop", "wait", "pvc/data", "--for=jsonpath={.status.phase}=Bound");
      stage.awaitBackup("backups", etcd.connection().revision());
      kubernetes.kubectl("-n", "shop", "set", "image", "deployment/web", "web=web:2");
      kubernetes.kubectl("-n", "shop", "create", "secret", "generic", "db", "--from-literal=c=3");
      kubernetes.kubectl("delete", "namespace", "shop", "--wait=false");
      long terminating = etcd.connection().revision();
      kubernetes.kubectl("delete", "configmap", "single");
      kubernetes.kubectl("delete", "namespace", "ci-17", "--wait=false");
      await()
          .atMost(Stage.PATIENCE)
          .until(() -> !kubernetes.kubectl("get", "namespaces").contains("Terminating"));
      stage.awaitBackup("backups", etcd.connection().revision());
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        opensEveryLink(visitor, "/", "namespace shop, ");
        visitor.open("/").inspect("fleet-deletions");
        opensEveryLink(visitor, OVERVIEW, "namespace shop, ");
        visitor.open(OVERVIEW).inspect("overview-deletions");
        opensEveryLink(visitor, RESTORE, "namespace shop, ");
        visitor.open(RESTORE).sees("namespace shop, ").inspect("restore-deletions");

        visitor
            .open(OVERVIEW + "/changes?prefix=/registry/namespaces/shop&at=" + terminating)
            .follow("Bring back the state before this…")
            .sees("before the deletion of namespace shop", "secrets/db");

        preview(visitor.open("/"), "namespace shop")
            .sees("before the deletion of namespace shop")
            .inspect("preview-namespace")
            .press("Bring back")
            .sees("Not everything is back.", "back, but not as before")
            .inspect("namespace-back");
        assertThat(visitor.page().locator("main").innerText().lines().toList())
            .last()
            .asString()
            .startsWith("Next:")
            .contains("kubectl patch pv disk");
        preview(visitor.open(OVERVIEW), "configmaps/default/single").confirm("Bring back");
        visitor
            .open(RESTORE)
            .type("Objects", "ns/ci-17")
            .press("Preview…")
            .sees("before the deletion of namespace ci-17")
            .confirm("Bring back");
        assertThat(
                kubernetes.kubectl(
                    "-n",
                    "shop",
                    "get",
                    "deploy/web",
                    "cm/prices",
                    "secret/db",
                    "pvc/data",
                    "-owide"))
            .contains("web:2", "prices", "db", "disk");
        assertThat(kubernetes.kubectl("-n", "ci-17", "get", "configmaps")).contains("prices");
        assertThat(kubernetes.kubectl("get", "configmaps")).contains("single");

        visitor
            .open(OVERVIEW + "/key?key=/registry/namespaces/shop&at=" + terminating)
            .follow("Bring this back…")
            .press("Bring back")
            .sees("Not everything is back.");
      }

      kubernetes.kubectl("delete", "configmap", "single");
      stage.awaitBackup("backups", etcd.connection().revision());
      stage.settings(SETTINGS, endpoint);
      try (Visitor visitor = chromium.visit(stage.newLink(stage.console()))) {
        visitor
            .open(RESTORE)
            .follow("Show the command…")
            .sees("The console needs a kubeconfig", "configmaps/single -n default")
            .seesNo("has a kubeconfig");
      }
    }
  }

  private static Visitor preview(Visitor visitor, String deletion) {
    visitor
        .page()
        .locator(".deletions li")
        .filter(new Locator.FilterOptions().setHasText(deletion))
        .locator(".button")
        .click();
    return visitor.sees("What this will do");
  }

  /** Opens each link of a page. None may fail, or lead to an action that cannot be started. */
  private static void opensEveryLink(Visitor visitor, String path, String deletion) {
    Page page = visitor.open(path).sees(deletion).page();
    List<String> links =
        page.locator("main a[href]").all().stream()
            .map(link -> link.getAttribute("href"))
            .distinct()
            .toList();
    for (String link : links) {
      Response response = page.navigate(URI.create(page.url()).resolve(link).toString());
      assertThat(response.status()).as("%s on %s", link, path).isEqualTo(200);
      assertThat(page.locator("main .check.unmet, main .badge.failed, #failure").count())
          .as("%s on %s", link, path)
          .isZero();
    }
  }

  private static void keepsItsPlaceWhileDeletionsLoad(Visitor visitor) {
    Page page = visitor.page();
    List<Route> held = new ArrayList<>();
    page.route(
        url -> url.contains("/moments") && !url.contains("/api/"),
        held::add,
        new Page.RouteOptions().setTimes(1));
    visitor.open(RESTORE);
    page.waitForCondition(() -> !held.isEmpty());
    List<String> before = places(page);
    held.forEach(Route::resume);
    visitor.sees("3 keys below /apisix/routes/");
    assertThat(places(page)).containsAll(before);
  }

  private static List<String> places(Page page) {
    return page.locator("main :is(a:not(.tick), button):visible").all().stream()
        .map(one -> one.innerText() + " at " + one.boundingBox().x + ", " + one.boundingBox().y)
        .toList();
  }
}
