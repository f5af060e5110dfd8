package io.lodestone.cli.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseStatus;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.cli.Cli;
import io.lodestone.repository.lineage.Successions;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby is promoted at a point where a lock was held, which its client has released since. */
@Tag("slow")
final class PromotionLeaseHoldersTest {
  private static final String CHANGED =
      "the holder of 1 leased key changed after this point: lock (released)";

  @TempDir Path folder;
  private BackedUpEtcd source;
  private RunningStandby standby;
  private Cli.Outcome rolledForward;
  private long held;
  private String lease;

  @BeforeEach
  void rollForwardToHeldLock() throws Exception {
    source = new BackedUpEtcd(folder);
    standby =
        new RunningStandby(source.standby().delay(Duration.ofHours(1)), folder.resolve("standby"));
    lease = source.cluster.etcdctl("lease", "grant", "600").split(" ", 3)[1];
    source.cluster.etcdctl("put", "--lease", lease, "lock", "");
    await().atMost(RunningStandby.TIMEOUT).until(this::isLeaseBackedUp);
    held = source.kv().put(BackedUpEtcd.put("order")).getHeader().getRevision();
    source.cluster.etcdctl("del", "lock");
    source.awaitDurable(held + 1);
    source.lose();
    rolledForward = standby.run("roll-forward", "--to", Long.toString(held)).succeeded();
  }

  private boolean isLeaseBackedUp() throws Exception {
    try (Repository repository = source.open();
        RevisionStream log =
            new RepositorySource(repository, repository.lineages().get(0))
                .openAtBase(Reason.INITIAL)) {
      for (StreamItem item = log.next(); !(item instanceof End); item = log.next()) {
        if (item instanceof LeaseState recorded && recorded.grantedTtlSeconds() == 600) {
          return true;
        }
      }
      return false;
    }
  }

  @AfterEach
  void stop() throws IOException {
    try {
      standby.close();
    } finally {
      source.close();
    }
  }

  @Test
  void namesChangedHoldersBeforeAndAfterPromotion() throws Exception {
    Cli.Outcome status = standby.run("status").succeeded();
    Cli.Outcome promoted = standby.run("promote", "--force").succeeded();

    for (Cli.Outcome outcome : List.of(rolledForward, status, promoted)) {
      assertThat(outcome.err()).contains(CHANGED);
      assertThat(outcome.json().path("changedLeaseHolders").asLong()).isOne();
    }
    assertThat(rolledForward.err()).contains("holders end");
    assertThat(standby.count("lock").getCount()).isOne();
    assertThat(standby.run("promote", "--force", "--drop-leased-keys").err())
        .contains("promoted already, with its leased keys");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void dropsLeasedKeysInFurtherRevision(long bump) throws Exception {
    Cli.Outcome promoted =
        standby
            .run("promote", "--force", "--drop-leased-keys", "--bump-revision=" + bump)
            .succeeded();

    assertThat(promoted.err()).doesNotContain("warning");
    assertThat(standby.revision()).isEqualTo(held + 1 + bump);
    assertThat(standby.count("lock").getCount()).isZero();
    assertThat(standby.count("order").getCount()).isOne();
    assertThat(
            LeaseGrpc.newBlockingStub(standby.channel())
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList())
        .isEmpty();
  }

  @Test
  void recordsPromotionInRepository() throws Exception {
    standby.run("promote", "--force").succeeded();
    long clusterId = standby.count("lock").getHeader().getClusterId();

    try (Repository repository = Repository.open(ObjectStores.open(source.repository.toString()))) {
      await()
          .untilAsserted(
              () ->
                  assertThat(new Successions(repository).replacedBy(clusterId))
                      .contains(repository.lineages().get(0)));
    }
  }

  @Test
  void warnsOfUnknownHoldersWithoutTheBackup() throws Exception {
    standby.close();
    Files.move(source.repository, folder.resolve("away"));
    standby = new RunningStandby(source.standby(), folder.resolve("standby"));

    assertThat(standby.run("promote", "--force").succeeded().err())
        .contains(
            "leased keys may have changed their holder after revision " + held, "all leases end");
    assertLockHasStandIn();
  }

  @Test
  void endsLeaseOfChangedHolder() throws Exception {
    standby.run("promote", "--force").succeeded();

    assertLockHasStandIn();
  }

  private void assertLockHasStandIn() {
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(standby.channel());
    List<LeaseStatus> live =
        leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList();
    assertThat(live)
        .extracting(LeaseStatus::getID)
        .doesNotContain(Long.parseUnsignedLong(lease, 16));
    assertThat(live)
        .map(
            one ->
                leases.leaseTimeToLive(
                    LeaseTimeToLiveRequest.newBuilder().setID(one.getID()).setKeys(true).build()))
        .filteredOn(one -> one.getKeysCount() > 0)
        .singleElement()
        .satisfies(
            standIn -> {
              assertThat(standIn.getGrantedTTL()).isEqualTo(600);
              assertThat(standIn.getKeys(0).toStringUtf8()).isEqualTo("lock");
            });
  }

  @Test
  void endsLeasesOfStoppedStandby() throws Exception {
    standby.close();

    Cli.Outcome promoted =
        Cli.run(
                Cli.words(
                    "replica promote --force --output json --data-dir",
                    folder.resolve("standby").toString(),
                    "--store-dir",
                    folder.resolve("store").toString()))
            .succeeded();

    assertThat(promoted.err()).contains("all leases end");
    assertThat(promoted.json().path("replicaRevision").asLong()).isEqualTo(held + 1);
  }

  @Test
  void dropsLeasedKeysOfStoppedStandby() throws Exception {
    standby.close();

    JsonNode report =
        Cli.report(
            Cli.words(
                "replica promote --force --drop-leased-keys --data-dir",
                folder.resolve("standby").toString(),
                "--store-dir",
                folder.resolve("store").toString()));

    assertThat(report.path("replicaRevision").asLong()).isEqualTo(held + 1);
  }
}
