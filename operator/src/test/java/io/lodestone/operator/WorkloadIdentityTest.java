package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.ProgramFolders;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator that has nothing but a web identity token, against moto's emulation of STS and S3.
 * Needs the API server, Helm and moto, and {@code -Dlodestone.identity=true}.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "lodestone.identity", matches = "true")
final class WorkloadIdentityTest {
  private static final String ROLE = "arn:aws:iam::123456789012:role/backup";
  private static final String ANNOTATIONS = "{eks.amazonaws.com/role-arn: '" + ROLE + "'}";

  @TempDir Path folder;

  @Test
  void anAllowedNamespaceIsBackedUpWithoutASecretAndItsJobsGetAnIdentity() throws Exception {
    int port = FreePorts.take();
    String endpoint = "http://127.0.0.1:" + port;
    String program = ProgramFolders.find("moto", "bin", "moto_server").orElseThrow().toString();
    try (ChildProcess moto =
            ChildProcess.start(
                List.of(program, "-H", "127.0.0.1", "-p", "" + port),
                Map.of(),
                folder.resolve("moto.log"));
        ControlPlane cluster = new ControlPlane(folder)) {
      eventually().until(() -> moto.output().contains("Running on"));
      send(
          HttpRequest.newBuilder(URI.create(endpoint + "/backups"))
              .PUT(HttpRequest.BodyPublishers.noBody()));
      cluster.helmUpgrade(values("jobAccountAnnotations: " + ANNOTATIONS));
      assertThat(cluster.kubectl("get serviceaccount/lodestone-operator -o yaml")).contains(ROLE);
      for (String namespace : List.of("shop", "team")) {
        cluster.kubectl("create namespace " + namespace);
        declare(
            cluster,
            namespace,
            "EtcdCluster",
            "own",
            "endpoints: ['" + cluster.etcdEndpoint() + "']");
        declare(
            cluster,
            namespace,
            "EtcdBackup",
            "own",
            "cluster: own, accept: [lost-encryption], schedules: {drill: never}, repository: {address: 's3://backups/"
                + namespace
                + "?region=us-east-1&endpoint="
                + endpoint
                + "'}");
      }
      Path token =
          Files.writeString(
              folder.resolve("token"),
              cluster
                  .kubectl("create token lodestone-operator --audience=sts.amazonaws.com")
                  .strip());
      Map<String, String> injected =
          Map.of(
              "AWS_WEB_IDENTITY_TOKEN_FILE",
              token.toString(),
              "AWS_ROLE_ARN",
              ROLE,
              "AWS_ROLE_SESSION_NAME",
              "operator-session",
              "AWS_REGION",
              "us-east-1",
              "AWS_ENDPOINT_URL_STS",
              endpoint);
      String restore = "cluster: own, backup: own, keys: {prefixes: [/app/], dryRun: true}";

      try (ChildProcess operator = cluster.startOperator(injected)) {
        awaitText(cluster, "get etcdbackup/own -n shop", "Writing");
        awaitText(cluster, "get etcdbackup/own -n team", "WorkloadIdentityNotAllowed");
        assertThat(send(HttpRequest.newBuilder(URI.create(endpoint + "/moto-api/data.json"))))
            .contains("operator-session");
        assertThat(send(HttpRequest.newBuilder(URI.create(endpoint + "/backups?list-type=2"))))
            .contains("shop/lineages")
            .doesNotContain("team/");
        declare(cluster, "shop", "EtcdRestore", "first", restore);
        awaitText(cluster, "get jobs -n shop", "first");
        assertThat(cluster.kubectl("get serviceaccounts -n shop -o yaml")).contains(ROLE);
        assertThat(operator.output()).doesNotContain(Files.readString(token));
      }

      cluster.helmUpgrade(values("jobServiceAccount: restorer"));
      try (ChildProcess operator = cluster.startOperator(injected)) {
        declare(cluster, "shop", "EtcdRestore", "second", restore);
        awaitText(cluster, "get etcdrestore/second -n shop", "ServiceAccountNotFound");
        cluster.kubectl("create serviceaccount restorer -n shop");
        awaitText(cluster, "get jobs -n shop -o yaml", "serviceAccountName: restorer");
        assertThat(cluster.kubectl("get rolebindings -n shop -o wide")).contains("shop/restorer");
        assertThat(operator.isAlive()).isTrue();
      }
    }
  }

  private static String values(String jobs) {
    return "workloadIdentity: {namespaces: [shop], operatorAccountAnnotations: "
        + ANNOTATIONS
        + ", "
        + jobs
        + "}";
  }

  private static void declare(
      ControlPlane cluster, String namespace, String kind, String name, String spec)
      throws Exception {
    cluster.apply(
        namespace,
        "apiVersion: lodestone.io/v1alpha1\nkind: "
            + kind
            + "\nmetadata: {name: "
            + name
            + "}\nspec: {"
            + spec
            + "}");
  }

  private static void awaitText(ControlPlane cluster, String command, String text) {
    eventually().untilAsserted(() -> assertThat(cluster.kubectl(command)).contains(text));
  }

  private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    request.header(
        "Authorization",
        "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/s3/aws4_request, Signature=0");
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }
}
