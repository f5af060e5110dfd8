package io.lodestone.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.console.audit.AuditEntry;
import io.lodestone.testkit.Kubernetes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The objects of a real API server. */
@Tag("slow")
@EnabledIf("isPossible")
final class KubernetesInBrowserTest {
  private static final String SECRET_BASE64 =
      Base64.getEncoder().encodeToString("swordfish".getBytes(UTF_8));

  static boolean isPossible() {
    return Chromium.isInstalled() && Kubernetes.isInstalled();
  }

  @Test
  void objectsAreYamlSecretsAreMaskedAndWhatIsLostComesBackThroughTheApiServer(@TempDir Path folder)
      throws Exception {
    try (Stage stage = new Stage(folder);
        Chromium chromium = new Chromium()) {
      String endpoint = stage.etcd("etcd", 1).member(0).endpoint();
      Client etcd = stage.client(endpoint);
      Kubernetes kubernetes =
          Kubernetes.start(Files.createDirectory(stage.path("kubernetes")), endpoint);
      stage.closeLater(kubernetes::close);
      kubernetes.kubectl("create", "namespace", "shop");
      kubernetes.kubectl("-n", "shop", "create", "configmap", "prices", "--from-literal=apple=1");
      kubernetes.kubectl(
          "-n", "shop", "create", "secret", "generic", "db", "--from-literal=password=swordfish");
      kubernetes.kubectl("-n", "shop", "create", "deployment", "web", "--image=web:1");
      stage.settings(
          """
          clusters: {k8s: {source: {endpoints: %s}, repository: 'file:FOLDER/backups'}}
          console: {clusters: {k8s: {kubeconfig: %s}}}
          """,
          endpoint, kubernetes.kubeconfig());
      stage.agent();
      long intact = etcd.connection().revision();
      stage.awaitBackup("backups", intact);
      stage.console();
      try (Visitor visitor = chromium.visit(stage.link())) {
        visitor
            .open("/clusters/k8s/key?key=/registry/deployments/shop/web")
            .sees("kind: Deployment", "image: web:1")
            .seesNo("Edit")
            .inspect("object");

        visitor
            .open("/clusters/k8s/key?key=/registry/secrets/shop/db&format=hex")
            .sees("password: <masked>")
            .seesNo(SECRET_BASE64)
            .inspect("secret");
        visitor.follow("Reveal the Secret").sees("swordfish").follow("YAML").sees(SECRET_BASE64);
        assertThat(stage.audit().get(0))
            .extracting(AuditEntry::action, AuditEntry::subject)
            .containsExactly("reveal", "/registry/secrets/shop/db");

        kubernetes.kubectl(
            "-n", "shop", "delete", "configmap/prices", "secret/db", "deployment/web");
        visitor
            .open("/clusters/k8s/compare?key=/registry/secrets/shop/db&from=" + intact)
            .sees("<masked>")
            .seesNo(SECRET_BASE64);
        visitor.open("/clusters/k8s/actions/restore-prefix?prefix=/&at=" + intact);
        assertThat(visitor.button("Bring back").isDisabled()).isTrue();

        visitor
            .open("/clusters/k8s/keys?prefix=/registry/configmaps/shop/&at=" + intact)
            .follow("Bring this back…")
            .sees("1 created")
            .confirm("Bring back");
        visitor
            .open("/clusters/k8s/key?key=/registry/namespaces/shop&at=" + intact)
            .follow("Bring this back…")
            .sees("2 created")
            .inspect("bring-back-objects")
            .confirm("Bring back");
      }
      assertThat(
              kubernetes.kubectl(
                  "-n",
                  "shop",
                  "get",
                  "configmap/prices",
                  "secret/db",
                  "deployment/web",
                  "-o",
                  "yaml"))
          .contains("apple", SECRET_BASE64, "web:1");
    }
  }
}
