package io.lodestone.operator.e2e;

import static io.lodestone.operator.e2e.HelmRelease.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.RetryingCalls;
import io.lodestone.migrate.cluster.LeaseCalls;
import io.lodestone.operator.crd.MigrationResource;
import io.lodestone.operator.crd.ResourceStatus;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Migrates a release that was restored to a second release with its own Secrets, and rolls back.
 * The source's EtcdCluster has its release's name.
 */
@NullMarked
record ReleaseMigration(TestNamespace here, HelmRelease source, HelmRelease destination) {
  private static final LeaseId LOCK = new LeaseId(0x10c);
  private static final long LOCK_TTL_SECONDS = 3600;

  /** Takes all steps. The values are those of the second release. */
  static void run(HelmRelease source, String... values) {
    ReleaseMigration migration = of(source);
    migration.plan(values);
    migration.seed();
    migration.cutOver();
    migration.rollBack();
  }

  static ReleaseMigration of(HelmRelease source) {
    return new ReleaseMigration(
        source.here(), source, new HelmRelease(source.here(), source.layout(), "second-etcd"));
  }

  void plan(String... values) {
    destination.apply(values);
    here.declare(
        "EtcdCluster", destination.name(), "statefulSet: {name: " + destination.name() + "}");
    here.declare(
        "EtcdMigration",
        "move",
        "source: "
            + source.name()
            + ", destination: "
            + destination.name()
            + ", dryRun: true, leaseGrace: 1s, accept: [two-lock-holders, clients-left-behind], service: {disconnectClients: true, name: "
            + source.service()
            + "}");
    assertThat(await("Planned").getStatus().plan)
        .anyMatch(line -> line.startsWith("FINE seed"))
        .noneMatch(line -> line.contains("transactions") || line.contains("Raft index"));
  }

  void seed() {
    try (EtcdConnection etcd = source.connect()) {
      patiently("the lease")
          .untilAsserted(
              () ->
                  new LeaseCalls(etcd)
                      .grant(LOCK, LOCK_TTL_SECONDS, new RetryingCalls(Duration.ZERO)));
    }
    putThroughService(source, "/lock", LOCK.value());
    here.change(MigrationResource.class, "move", "dryRun: false");
    assertThat(await("Following").getStatus().seed).isPresent();
    destination.awaitServing();
  }

  void cutOver() {
    putThroughService(source, "/after-seed", 0);
    Map<String, Long> before = source.keys("/");
    here.change(MigrationResource.class, "move", "cutover: true");
    await("CutOver");
    assertThat(destination.keys("/")).isEqualTo(before);
    assertThat(lockAt(destination).getKeysCount()).isOne();
  }

  /** Begins while the source's pods may still be restarting. */
  void rollBack() {
    putThroughService(destination, "/after-cutover", 0);
    Map<String, Long> before = destination.keys("/");
    here.change(MigrationResource.class, "move", "rollback: true");
    assertThat(TestNamespace.message(await("RolledBack"))).doesNotContain("HashKV");
    source.awaitServing();
    assertThat(source.keys("/")).isEqualTo(before).containsKey("/after-cutover");
    assertThat(lockAt(source).getTTL()).isBetween(1L, 2 * LOCK_TTL_SECONDS);
    putThroughService(source, "/after-rollback", 0);
  }

  /** Writes with the login of the side that the clients' Service should lead to. */
  private void putThroughService(HelmRelease side, String key, long lease) {
    PutRequest put =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build();
    patiently("a write to " + side.name())
        .until(
            () -> {
              try (EtcdConnection etcd =
                  EtcdConnection.open(side.options(here.address(source.service())))) {
                return etcd.write(KVGrpc.getPutMethod(), put).hasHeader();
              }
            });
  }

  private static LeaseTimeToLiveResponse lockAt(HelmRelease side) {
    try (EtcdConnection etcd = side.connect()) {
      return patiently("the lock")
          .until(() -> new LeaseCalls(etcd).describe(LOCK), LeaseTimeToLiveResponse::hasHeader);
    }
  }

  @CanIgnoreReturnValue
  private MigrationResource await(String reason) {
    return patiently("the migration's reason " + reason)
        .until(
            () -> here.get(MigrationResource.class, "move"),
            found ->
                found
                    .condition(ResourceStatus.READY)
                    .filter(ready -> ready.getReason().equals(reason))
                    .isPresent());
  }
}
