package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.peers.ChildProcess;
import io.lodestone.peers.S3Server;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the chart and the operator do before any pod runs. The operator starts after one of its two
 * namespaces was deleted, and backs up the API server's own etcd in the other.
 */
@Tag("once")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
final class LodestoneOperatorTest {
  private static final String VALUES =
      """
      operator: {namespaces: [shop, team]}
      imagePullSecrets: [{name: registry}]
      env:
        - {name: HTTPS_PROXY, valueFrom: {secretKeyRef: {name: proxy, key: url}}}
        - {name: NO_PROXY, valueFrom: {secretKeyRef: {name: spare, key: hosts, optional: true}}}
      """;

  @TempDir static Path folder;
  private static ControlPlane cluster;
  private static S3Server objects;
  private static ChildProcess operator;

  @BeforeAll
  static void start() throws Exception {
    cluster = new ControlPlane(folder);
    objects = S3Server.start(folder.resolve("s3"));
    cluster.kubectl("create namespace shop");
    cluster.kubectl("create namespace team");
    cluster.helmUpgrade(VALUES);
    cluster.kubectl("delete namespace team");
    operator = cluster.startOperator("shop", "team");
    cluster.kubectl(
        "create secret generic backups -n shop --from-literal=AWS_ACCESS_KEY_ID="
            + objects.accessKey()
            + " --from-literal=AWS_SECRET_ACCESS_KEY="
            + objects.secretKey());
    declare("EtcdCluster", "own", "endpoints: ['" + cluster.etcdEndpoint() + "']");
    declare(
        "EtcdBackup",
        "own",
        "cluster: own, repository: {credentialsSecret: backups, address: 's3://"
            + objects.bucket()
            + "/own?region=us-east-1&endpoint="
            + objects.endpoint()
            + "'}");
    awaitReason("etcdbackup/own", "Writing");
  }

  @AfterAll
  static void stop() {
    // After a start that has failed, some are missing.
    Optional.ofNullable(operator).ifPresent(ChildProcess::close);
    Optional.ofNullable(objects).ifPresent(S3Server::close);
    Optional.ofNullable(cluster).ifPresent(ControlPlane::close);
  }

  @Test
  void aDeletedNamespaceIsWarnedOfAndServedOnceItIsBack() throws Exception {
    assertThat(operator.output()).contains("a namespace is not served");
    assertThat(cluster.helmUpgrade(VALUES)).contains("the namespace team does not exist");
    assertThat(cluster.kubectl("get roles -n shop")).contains("lodestone-operator");

    cluster.kubectl("create namespace team");
    assertThat(cluster.helmUpgrade(VALUES)).doesNotContain("WARNING");
    cluster.apply("team", resource("EtcdCluster", "late", "statefulSet: {name: none}"));

    eventually()
        .until(() -> cluster.kubectl("get ec/late -n team").contains("StatefulSetNotFound"));
  }

  @Test
  void theTableOfBackupsShowsTheAgeOfTheirStatus() {
    eventually()
        .untilAsserted(
            () ->
                assertThat(cluster.kubectl("get etcdbackup/own -n shop"))
                    .containsPattern("BEHIND +DURABLE")
                    .containsPattern("Writing +own +\\d+ +[\\d.]+ +\\d+s "));
  }

  @Test
  void aBackupWarnsOfSecretsThatTheJobOfARestoreWouldLack() throws Exception {
    assertThat(awaitReason("etcdbackup/own", "JobSecretMissing"))
        .contains("no Secret registry for imagePullSecrets", "no Secret proxy for env")
        .doesNotContain("spare");
    assertThat(cluster.kubectl("events -n shop --types=Warning")).contains("JobSecretMissing");

    cluster.kubectl("create secret generic registry -n shop");
    cluster.kubectl("create secret generic proxy -n shop --from-literal=url=none");

    awaitReason("etcdbackup/own", "JobSecretsFound");
  }

  private static void declare(String kind, String name, String spec) throws Exception {
    cluster.apply("shop", resource(kind, name, spec));
  }

  private static String resource(String kind, String name, String spec) {
    return "apiVersion: lodestone.io/v1alpha1\nkind: "
        + kind
        + "\nmetadata: {name: "
        + name
        + "}\nspec: {"
        + spec
        + "}";
  }

  /** Waits until a condition of a resource has this reason, and returns its message. */
  @CanIgnoreReturnValue
  private static String awaitReason(String resource, String reason) {
    String conditions =
        "get -n shop "
            + resource
            + " -o go-template={{range.status.conditions}}{{.reason}}:{{.message}}{{println}}{{end}}";
    return eventually()
        .until(() -> cluster.kubectl(conditions), all -> all.contains(reason + ":"))
        .lines()
        .filter(line -> line.startsWith(reason + ":"))
        .findFirst()
        .orElseThrow();
  }
}
