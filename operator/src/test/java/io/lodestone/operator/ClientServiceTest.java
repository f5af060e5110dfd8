package io.lodestone.operator;

import static io.lodestone.operator.ControlPlane.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.operator.migration.LocalMigrationWorkers;
import io.lodestone.sandbox.ChildProcess;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.sandbox.JavaProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Migrates the clients of a Service that belongs to a Helm release, with a real API server. */
@Tag("slow")
@EnabledIf("io.lodestone.operator.ControlPlane#isPossible")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NullMarked
final class ClientServiceTest {
  private final Closer servers = Closer.create();
  private Path folder;
  private ControlPlane cluster;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    cluster = new ControlPlane(folder);
    servers.register(cluster::close);
    cluster.helmUpgrade("{}");
    servers.register(cluster.startOperator()::close);

    Path templates = Files.createDirectories(folder.resolve("clients/templates"));
    Files.writeString(
        templates.resolveSibling("Chart.yaml"), "apiVersion: v2\nname: clients\nversion: 1.0.0");
    Files.writeString(
        templates.resolve("service.yaml"),
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: {{ .Release.Name }}
        spec:
          ports: [{port: 2379}]
          selector:
            app: {{ .Values.app }}
        """);
  }

  @AfterAll
  void stop() throws IOException {
    servers.close();
  }

  @Test
  void refusesFinishWhileSelectorLeadsToFencedSource() throws Exception {
    declareSides("stay");
    startMigration("stay", "");
    awaitReason("stay", "CutOver");
    assertThatThrownBy(() -> upgradeRelease("stay", "app=old"))
        .hasMessageContaining("conflict with \"lodestone-migration\"");

    upgradeRelease("stay", "app=old --force-conflicts");
    String message = awaitReason("stay", "SelectorChanged");
    assertThat(message)
        .contains("Ready=False", "{app=old}", "stay-new", "kubectl patch service stay");

    // A request that was sent just before the selector changed.
    MigrationDirectory directory =
        new MigrationDirectory(folder.resolve("stay-migration/migration"));
    directory.ask(MigrationRequest.FINISH);
    eventually()
        .untilAsserted(
            () ->
                assertThat(MigrationReport.of(directory.entries()).lastRefusal().orElse(""))
                    .contains("{app=old}"));
    change("stay", "finish");
    assertThat(field("stay", "ended")).isEqualTo("false");

    String advised = message.replaceFirst(".* run: kubectl (.*) '(.*)'.*", "$1 $2");
    cluster.kubectl(advised);
    awaitReason("stay", "Finished");
    upgradeRelease("stay", "app=new");
  }

  @Test
  void endsRollbackOnlyWithSelectorOfSource() throws Exception {
    declareSides("back");
    declareJob("back");
    startMigration("back", ", rollbackJob: back");
    awaitReason("back", "CutOver");
    upgradeRelease("back", "app=new");

    change("back", "rollback");
    eventually()
        .until(() -> cluster.kubectl("get job/back -o jsonpath={.spec.suspend}").equals("false"));
    upgradeRelease("back", "app=new --force-conflicts");
    completeJob("back");

    assertThat(awaitReason("back", "SelectorChanged")).contains("Ready=False", "back-old");
    eventually().until(() -> field("back", "progress.phase").equals("DONE"));
    assertThat(field("back", "ended")).isEqualTo("false");

    upgradeRelease("back", "app=old");
    awaitReason("back", "RolledBack");
  }

  @Test
  void reportsRetriedStepsAndDeletedService() throws Exception {
    declareSides("gone");
    declareJob("gone");
    String destination = cluster.kubectl("get ec/gone-new -o jsonpath={.spec.endpoints}");
    cluster.declare(
        "default", "EtcdCluster", "gone-new", "endpoints: ['127.0.0.1:" + FreePorts.take() + "']");
    startMigration("gone", ", cutoverJob: gone");
    assertThat(awaitReason("gone", "Retrying")).contains("Ready=False");

    cluster.declare("default", "EtcdCluster", "gone-new", "endpoints: " + destination);
    eventually()
        .until(() -> cluster.kubectl("get job/gone -o jsonpath={.spec.suspend}").equals("false"));
    cluster.kubectl("delete job/gone --wait=false");
    eventually()
        .untilAsserted(
            () ->
                assertThat(awaitReason("gone", "CuttingOver"))
                    .contains("there is no Job gone", "retrying")
                    .doesNotContain("request the cutover"));
    declareJob("gone");
    eventually()
        .until(() -> cluster.kubectl("get job/gone -o jsonpath={.spec.suspend}").equals("false"));
    completeJob("gone");
    awaitReason("gone", "CutOver");

    cluster.helm("uninstall gone");
    assertThat(awaitReason("gone", "ServiceNotFound")).contains("Ready=False", "{app=new}");
    cluster.kubectl("delete etcdmigration/gone --timeout=90s");
  }

  private void declareSides(String name) throws Exception {
    for (String side : List.of(name + "-old", name + "-new")) {
      EtcdCluster etcd =
          EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve(side)).token(side).start();
      servers.register(etcd::close);
      cluster.declare(
          "default", "EtcdCluster", side, "endpoints: ['" + etcd.endpoints().get(0) + "']");
    }
    upgradeRelease(name, "app=old");
  }

  private void upgradeRelease(String name, String values) throws Exception {
    cluster.helm(
        "upgrade --install " + name + " " + folder.resolve("clients") + " --set " + values);
  }

  private void declareJob(String name) throws Exception {
    cluster.apply(
        "default",
        """
        apiVersion: batch/v1
        kind: Job
        metadata: {name: NAME}
        spec:
          suspend: true
          template: {spec: {restartPolicy: Never, containers: [{name: own, image: own}]}}
        """
            .replace("NAME", name));
  }

  /** Reports what the Job controller would. */
  private void completeJob(String name) throws Exception {
    String status =
        "{'status':{'startTime':'T','completionTime':'T','conditions':[{'type':'SuccessCriteriaMet','status':'True'},{'type':'Complete','status':'True'}]}}";
    cluster.kubectl(
        "patch job/"
            + name
            + " --subresource=status -p "
            + status.replace("'T'", "'2025-01-01T00:00:00Z'").replace('\'', '"'));
  }

  private void startMigration(String name, String moreFields) throws Exception {
    cluster.declare(
        "default",
        "EtcdMigration",
        name,
        "source: N-old, destination: N-new, service: {name: N, selector: {app: new}}"
                .replace("N", name)
            + ", leaseGrace: 1s, cutover: true"
            + moreFields);
    String job = name + "-migration";
    eventually().until(() -> cluster.kubectl("get jobs -o name").contains(job));
    Path kubeconfig =
        Files.writeString(folder.resolve(job + ".kubeconfig"), cluster.kubeconfig("default", job));
    ChildProcess worker =
        ChildProcess.start(
            JavaProgram.command(
                LocalMigrationWorkers.class,
                List.of(cluster.hostsOption()),
                kubeconfig.toString(),
                job,
                folder.toString(),
                folder.resolve(job).toString()),
            Map.of(),
            folder.resolve(job + ".log"));
    servers.register(worker::close);
  }

  private void change(String name, String step) throws Exception {
    cluster.kubectl(
        "patch etcdmigration/" + name + " --type=merge -p {\"spec\":{\"" + step + "\":true}}");
  }

  private String field(String name, String path) throws Exception {
    return cluster.kubectl("get etcdmigration/" + name + " -o jsonpath={.status." + path + "}");
  }

  @CanIgnoreReturnValue
  private String awaitReason(String name, String reason) {
    return cluster.awaitReason("default", "etcdmigration/" + name, reason);
  }
}
