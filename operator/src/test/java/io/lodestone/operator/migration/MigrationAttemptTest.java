package io.lodestone.operator.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.directory.MigrationRequest;
import io.lodestone.migrate.journal.Phase;
import io.lodestone.migrate.leases.LeaseKeepAlive;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdMigrationSpec;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.restore.WorkerMounts;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.testkit.FlakyTcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an EtcdMigration reports about two real clusters. Without a Service, it never calls
 * Kubernetes.
 */
@Tag("slow")
final class MigrationAttemptTest {
  @TempDir Path folder;
  private EtcdCluster source;
  private EtcdCluster destination;
  private EtcdConnection client;

  @BeforeEach
  void start() throws Exception {
    source = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("old")).start();
    destination = EtcdCluster.of(EtcdRelease.of("3.5"), folder.resolve("new")).token("new").start();
    client = EtcdConnection.open(ClientOptions.of(source.endpoints().get(0)));
  }

  @AfterEach
  void stop() {
    client.close();
    destination.close();
    source.close();
  }

  @Test
  void namesRemainingClientAndFinishesOnlyWithoutIt() throws Exception {
    MigrationResource resource = resource(/* dryRun= */ false);
    MigrationAttempt attempt = attempt(resource, destination.endpoints().get(0));
    try (LeaseKeepAlive holder = new LeaseKeepAlive(client)) {
      LeaseId lease = new LeaseId(7);
      new LeaseCalls(client).grant(lease, 6, new RetryingCalls(Duration.ofSeconds(10)));
      holder.keep(lease);
      holder.start();
      source.etcdctl("put", "lock", "held", "--lease=7");
      Future<Boolean> run = attempt.start(view(resource));
      patiently().until(() -> view(resource).isIn(Phase.STEADY));
      assertThatThrownBy(() -> attempt.ask(MigrationRequest.CUTOVER, resource.getSpec()))
          .isInstanceOfSatisfying(
              ConditionException.class,
              refusal -> assertThat(refusal.hint()).contains("accept: two-lock-holders"));
      EtcdMigrationSpec accepting = resource(/* dryRun= */ false, "two-lock-holders").getSpec();
      attempt.accept(accepting);
      attempt.ask(MigrationRequest.CUTOVER, accepting);

      patiently()
          .untilAsserted(
              () ->
                  assertThat(view(resource).progress("").toString())
                      .contains("clients still renew 1 lease at the source (lock); watchers: "));
      assertThat(view(resource).running().toString()).contains("Finishing", "(lock)");
      assertThat(view(resource).request()).isEmpty();

      holder.drop(lease);
      patiently().until(() -> view(resource).asksFor(MigrationRequest.FINISH));
      attempt.ask(MigrationRequest.FINISH, resource.getSpec());
      assertThat(run.get()).isTrue();
    } finally {
      attempt.stop();
    }
  }

  @Test
  void saysInPlanThatSourceIsTooFast() throws Exception {
    try (FlakyTcpProxy link = FlakyTcpProxy.to(destination.endpoints().get(0))) {
      link.setRoundTrip(Duration.ofMillis(400));
      MigrationResource resource = resource(/* dryRun= */ true);
      MigrationAttempt attempt = attempt(resource, link.endpoint());

      Future<Boolean> run = attempt.start(view(resource));
      assertThat(view(resource).running().reason()).isEqualTo("Planning");
      while (!run.isDone()) {
        client.write(
            KVGrpc.getPutMethod(),
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
      }

      assertThat(run.get()).isFalse();
      assertThat(attempt.plan())
          .anyMatch(
              line ->
                  line.startsWith("WARNING rate") && line.contains("cannot follow a faster source"))
          .anyMatch(line -> line.startsWith("WARNING locks") && line.contains("no other method"))
          .anyMatch(line -> line.startsWith("WARNING fence") && line.contains("exclude=CORRUPT"));
    }
  }

  /** Asks for a dry run, or else for the cutover and the finish. */
  private static MigrationResource resource(boolean dryRun, String... accepted) {
    MigrationResource resource = new MigrationResource();
    resource.setSpec(
        new EtcdMigrationSpec(
            "old",
            "new",
            dryRun,
            !dryRun,
            false,
            false,
            !dryRun,
            "alarm",
            false,
            "1ms",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            null,
            List.of(accepted)));
    return resource;
  }

  private MigrationAttempt attempt(MigrationResource resource, String to) {
    return new MigrationAttempt(
        null,
        resource.getSpec(),
        new MigrationTask(
            "move", "uid", side(source.endpoints().get(0)), side(to), Optional.empty()),
        new WorkerMounts(folder, folder));
  }

  private static MigrationTask.Side side(String endpoint) {
    return new MigrationTask.Side(
        new AccessSettings(Map.of("endpoints", endpoint), Map.of()), Map.of());
  }

  private MigrationView view(MigrationResource resource) throws IOException {
    return MigrationView.read(resource, new MigrationDirectory(folder.resolve("migration")));
  }

  private static ConditionFactory patiently() {
    return await().atMost(Duration.ofMinutes(1));
  }
}
