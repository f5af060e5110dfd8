package io.lodestone.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.divergence.DivergedMember;
import io.lodestone.repository.divergence.MemberChecks;
import io.lodestone.repository.divergence.MemberFindings;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.WriterSettings;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups from cron of three members of stock etcd that count as too large for HashKV. */
@NullMarked
@Tag("slow")
final class OneShotComparisonTest {
  private static final int LARGE_BYTES = 1 << 20;
  private static final String SENT_BYTES = "etcd_network_client_grpc_sent_bytes_total";
  private static final Duration TODAY = Duration.ZERO;
  private static final Duration WEEK = Duration.ofDays(7);

  @TempDir Path folder;
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Repository repository;
  private Lineage lineage;

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of(EtcdRelease.testedMinors().get(0)), folder.resolve("etcd"))
            .members(3)
            .start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().toArray(String[]::new)));
    repository = Repository.openOrCreate(ObjectStores.open("file:" + folder.resolve("repository")));
    lineage = new Lineage(cluster.clusterId().value(), 1);
    put("large", "x".repeat(LARGE_BYTES));
    put("price", "older");
    put("price", "price-is-right");
    put("prize", "other");
  }

  @AfterEach
  void stop() {
    repository.close();
    cluster.close();
    etcd.close();
  }

  @Test
  @Tag("ci")
  void scansEqualMembersOnlyOnceEachWeek() throws Exception {
    assertThat(scans(TODAY)).as("first backup").isFalse();
    put("later", "1");
    assertThat(scans(WEEK.minusHours(1))).isFalse();
    assertThat(findings().agreedRevision()).isEqualTo(cluster.revision());

    assertThat(scans(WEEK)).isTrue();
    assertThat(scans(WEEK.plusDays(6))).isFalse();
    assertThat(scans(TODAY)).as("after the clock was set back").isTrue();
  }

  @Test
  void scansIfTimeOfLastScanIsMissing() throws Exception {
    backUp(TODAY);
    try (Stream<Path> files = Files.walk(folder.resolve("repository"))) {
      Files.delete(
          Iterables.getOnlyElement(
              files.filter(file -> file.toString().contains("/notes/scans/")).toList()));
    }

    assertThat(scans(TODAY)).isTrue();
    assertThat(scans(TODAY)).isFalse();
  }

  @Test
  void findsChangedOldValueInNextRun() throws Exception {
    backUp(TODAY);
    DatabaseEdits.replace(etcd, 2, "is-right", "is-wrong");

    backUp(TODAY);

    assertThat(findings().excluded()).extracting(DivergedMember::name).containsExactly("m3");
  }

  @Test
  void findsLostWritesInNextRun() throws Exception {
    backUp(TODAY);
    DatabaseEdits.losePuts(etcd, 2, "a", "b");

    backUp(TODAY);

    assertThat(findings().excluded()).extracting(DivergedMember::name).containsExactly("m3");
  }

  @Test
  void findsWrongIndexAfterWeekAndKeepsMemberExcluded() throws Exception {
    backUp(TODAY);
    DatabaseEdits.misindex(etcd, 2, "price-is-right", "price", "prize");
    assertThat(scans(TODAY)).as("the databases are equal").isFalse();

    backUp(WEEK);
    assertThat(findings().excluded()).extracting(DivergedMember::name).containsExactly("m3");

    backUp(TODAY);
    assertThat(findings().excluded()).extracting(DivergedMember::name).containsExactly("m3");
  }

  @Test
  void findsWrongIndexAsSoonAsItChangesRow() throws Exception {
    backUp(TODAY);
    DatabaseEdits.misindex(etcd, 2, "price-is-right", "price", "prize");
    put("price", "next"); // The member gives it a version that is too low.

    backUp(TODAY);

    assertThat(findings().excluded()).extracting(DivergedMember::name).containsExactly("m3");
  }

  /** Runs a backup, and returns whether every member has sent the large value for it. */
  private boolean scans(Duration later) throws Exception {
    double[] before = sentBytes();
    backUp(later);
    double[] after = sentBytes();
    return Stream.of(0, 1, 2).allMatch(member -> after[member] - before[member] > LARGE_BYTES);
  }

  private double[] sentBytes() throws IOException, InterruptedException {
    double[] sent = new double[3];
    for (int member = 0; member < sent.length; member++) {
      Endpoint endpoint = cluster.endpoints().get(member);
      sent[member] =
          cluster.metrics().sums(endpoint, Set.of(SENT_BYTES)).getOrDefault(SENT_BYTES, 0.0);
    }
    return sent;
  }

  private void backUp(Duration later) throws Exception {
    Clock clock = Clock.offset(Clock.systemUTC(), later);
    Backup.of(cluster, repository)
        .spoolDirectory(folder)
        .flush(FlushPolicy.DEFAULT.hashed(SourceHashPolicy.DEFAULT.upTo(0)))
        .writing(new WriterSettings(256 << 10, 64 << 10, 1, 1, Duration.ofSeconds(5), clock))
        .untilCaughtUp()
        .run();
  }

  private MemberFindings findings() throws IOException {
    return new MemberChecks(repository.log(lineage)).read();
  }

  private void put(String key, String value) {
    cluster.write(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build());
  }
}
