package io.lodestone.backup.deletions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrantRequest;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.deletions.DeclineTracker;
import io.lodestone.repository.deletions.DeletionJudge;
import io.lodestone.repository.deletions.DeletionRule;
import io.lodestone.repository.deletions.MassDeletion;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.sandbox.EtcdCluster;
import io.lodestone.sandbox.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes stock etcd, and shows each change to the tracker at a time of the test's own. */
@Tag("slow")
final class MassDeletionsTest {
  private static final int NAMESPACES = 6;
  private static final int APPS = 5;
  private static final String HANDLES = "/registry/crd.projectcalico.org/ipamhandles/";

  @TempDir Path folder;

  private final DeclineTracker tracker = new DeclineTracker(DeletionRule.DEFAULT);
  private final Map<String, Long> createRevisions = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private final List<MassDeletion> found = new ArrayList<>();
  private final Random random = new Random(1);
  private EtcdCluster etcd;
  private EtcdConnection cluster;
  private Instant now = Instant.EPOCH;
  private long revision = 1;

  @BeforeEach
  void start() throws Exception {
    etcd =
        EtcdCluster.of(EtcdRelease.of("3.5"), folder)
            .flags("--unsafe-no-fsync", "--max-txn-ops=10000")
            .start();
    cluster = EtcdConnection.open(ClientOptions.of(etcd.endpoints().get(0)));
    tracker.complete(revision);
  }

  @AfterEach
  void stop() {
    cluster.close();
    etcd.close();
  }

  @Test
  void aDayOfKubernetesRaisesNoAlarmAndADeletedNamespaceDoes() {
    IntStream.range(0, NAMESPACES).forEach(i -> createNamespace("team" + i));
    for (int quarter = 0; quarter < 24 * 4; quarter++) {
      quarterOfAnHour(quarter);
    }
    assertThat(found).isEmpty();

    put(0, List.of("/registry/namespaces/team1")); // the mark of its deletion
    pass(Duration.ofSeconds(5));
    present("/registry/").stream()
        .filter(key -> key.contains("/team1/"))
        .forEach(key -> delete(List.of(key)));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
    assertThat(found.get(0).describe()).isEqualTo("the namespace team1 was deleted");
    assertThat(found.get(0).command("prod", new Lineage(10, 1), Optional.empty()))
        .startsWith("lodestone restore objects ns/team1 --all --cluster prod")
        .endsWith("--at 'before the last mass deletion'");
  }

  @Test
  void reportsObjectsOfDeletedDefinition() {
    String definition =
        "/registry/apiextensions.k8s.io/customresourcedefinitions/shops.example.com";
    put(0, List.of(definition));
    put(0, numbered("/registry/configmaps/other/c", 500));
    put(0, numbered("/registry/example.com/shops/default/s", 30));
    put(0, List.of(definition));

    delete(present("/registry/example.com/"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
    assertThat(found.get(0).describe()).isEqualTo("30 of 30 shops.example.com were deleted");
  }

  @Test
  void reportsOpenShiftNamespaceAcrossBothPrefixesButNotItsPods() {
    put(0, List.of("/kubernetes.io/namespaces/shop"));
    put(0, numbered("/kubernetes.io/secrets/shop/s", 2));
    put(0, numbered("/openshift.io/routes/shop/r", 2));
    put(0, numbered("/kubernetes.io/pods/shop/p", 200));
    delete(present("/kubernetes.io/pods/"));
    pass(Duration.ofDays(2));
    assertThat(found).isEmpty();

    put(0, List.of("/kubernetes.io/namespaces/shop")); // the mark of its deletion
    delete(present("/openshift.io/routes/"));
    delete(present("/kubernetes.io/secrets/"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
    assertThat(found.get(0).command("prod", new Lineage(10, 1), Optional.empty()))
        .startsWith("lodestone restore objects ns/shop --all --etcd-prefix /kubernetes.io/ --");
  }

  @ParameterizedTest
  @CsvSource({
    "/kubernetes.io/secrets/, secrets, objects --all-namespaces --etcd-prefix /kubernetes.io/",
    "/openshift.io/routes/, routes, --prefix=/openshift.io/routes/"
  })
  void reportsOpenShiftType(String prefix, String type, String arguments) {
    put(0, numbered(prefix + "shop/object", 30));
    put(0, present(prefix));

    delete(present(prefix));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
    assertThat(found.get(0).describe()).isEqualTo("30 of 30 " + type + " were deleted");
    assertThat(found.get(0).command("prod", new Lineage(10, 1), Optional.empty()))
        .contains(arguments);
  }

  @Test
  void keysThatEndWithTheirLeaseDoNotCount() {
    long lease = grantLease();
    put(lease, numbered("/services/web/", 300));

    revoke(lease, present("/services/"));
    pass(Duration.ofSeconds(1));

    assertThat(found).isEmpty();
  }

  @Test
  void aShareOfOnePrefixCountsAlsoIfItGoesKeyByKeyAndThePastIsCompacted() {
    put(0, numbered("/other/", 1_000));
    put(0, numbered("/it's $(id)/", 100));

    for (String key : present("/it's").subList(0, 40)) {
      delete(List.of(key));
      cluster.compact(revision);
      pass(Duration.ofSeconds(10));
    }

    assertThat(found).hasSize(1);
    assertThat(found.get(0).describe()).matches("2[5-7] of 100 keys that begin with /it's.*");
    assertThat(found.get(0).command("prod", new Lineage(10, 1), Optional.empty()))
        .contains(" '--prefix=/it'\\''s $(id)/' ");
  }

  @ParameterizedTest
  @CsvSource({"PT23H,98,false", "PT25H,5,true", "PT5M,100,true"})
  void reportsOnlyOldOrLargeNamespace(Duration age, int objects, boolean reported) {
    pass(Duration.ofMinutes(5));
    put(0, List.of("/registry/namespaces/shop"));
    put(0, numbered("/registry/configmaps/shop/c", objects));
    pass(age);
    deleteNamespace("shop");

    assertThat(found).hasSize(reported ? 1 : 0);
  }

  @Test
  void reportsOldNamespaceAmongShortLivedOnes() {
    createNamespace("shop");
    pass(Duration.ofDays(2));
    IntStream.range(0, 12).forEach(i -> createNamespace("ci" + i));
    IntStream.range(0, 11).forEach(i -> deleteNamespace("ci" + i));
    deleteNamespace("shop");
    deleteNamespace("ci11");

    assertThat(found)
        .singleElement()
        .returns("the namespace shop was deleted", MassDeletion::describe);
  }

  @Test
  void reportsYoungNamespacesThatAreDeletedPastKubernetes() {
    pass(Duration.ofMinutes(5));
    createNamespace("shop");
    delete(present("/registry/"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
  }

  @Test
  void reportsNamespaceOnceWhileItWaitsForItsPods() {
    createNamespace("shop");
    put(0, numbered("/registry/configmaps/shop/c", 40));
    mark(List.of("/registry/namespaces/shop"));
    long marked = revision;
    pass(Duration.ofSeconds(10));
    assertThat(found).isEmpty();

    pass(Duration.ofSeconds(10));
    assertThat(found).singleElement().returns(marked, MassDeletion::revision);

    pass(Duration.ofHours(1));
    delete(present("/registry/"));
    pass(Duration.ofSeconds(1));
    assertThat(found)
        .singleElement()
        .returns("the namespace shop was deleted", MassDeletion::describe);
  }

  @Test
  void ignoresEmptyNamespaceThatGoesAtOnce() {
    List<String> keys =
        List.of("/registry/namespaces/old", "/registry/serviceaccounts/old/default");
    put(0, keys);
    mark(keys.subList(0, 1));
    pass(Duration.ofSeconds(5));
    delete(keys);
    pass(Duration.ofMinutes(1));

    assertThat(found).isEmpty();
  }

  @Test
  void reportsObjectsOnceWhileTheirFinalizersWait() {
    List<String> shops = numbered("/registry/example.com/shops/default/s", 100);
    put(0, shops);
    mark(shops.subList(0, 25));
    pass(Duration.ofSeconds(1));
    pass(Duration.ofHours(1));
    delete(shops.subList(0, 25));
    pass(Duration.ofSeconds(1));

    assertThat(found)
        .singleElement()
        .returns("25 of 100 shops.example.com were deleted", MassDeletion::describe);
  }

  @ParameterizedTest
  @CsvSource({"3,true", "12,false"})
  void learnsThatObjectsComeAndGo(int rounds, boolean reported) {
    put(0, numbered(HANDLES + "steady", 60));
    turnOver(HANDLES, rounds);
    put(0, numbered(HANDLES + "batch", 40));
    pass(Duration.ofHours(1));

    delete(present(HANDLES + "batch"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(reported ? 1 : 0);
  }

  @Test
  void reportsOldObjectsAmongThoseThatComeAndGo() {
    put(0, numbered("/registry/secrets/shop/old", 40));
    pass(Duration.ofDays(3));
    turnOver("/registry/secrets/shop/", 12);

    delete(present("/registry/secrets/shop/old"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
  }

  @Test
  void learnsNothingAboutAnotherNamespace() {
    turnOver("/registry/secrets/ci/", 12);
    put(0, numbered("/registry/secrets/shop/s", 40));

    delete(present("/registry/secrets/shop/"));
    pass(Duration.ofSeconds(1));

    assertThat(found).hasSize(1);
  }

  private void turnOver(String folder, int rounds) {
    for (int round = 0; round < rounds; round++) {
      List<String> keys = numbered(folder + "round" + round + "-", 2);
      put(0, keys);
      pass(Duration.ofMinutes(5));
      delete(keys);
    }
    pass(Duration.ofMinutes(5));
  }

  /** Sets the {@code deletionTimestamp} of objects that are a year old. */
  private void mark(List<String> keys) {
    put(
        0,
        keys,
        """
        {"metadata": {"creationTimestamp": "2025-11-01T00:00:00Z",
          "deletionTimestamp": "2026-11-01T00:00:00Z"}}""");
  }

  private void deleteNamespace(String name) {
    put(0, List.of("/registry/namespaces/" + name)); // the mark of its deletion
    delete(present("/registry/").stream().filter(key -> key.contains("/" + name + "/")).toList());
    delete(List.of("/registry/namespaces/" + name));
    pass(Duration.ofSeconds(1));
  }

  private void createNamespace(String namespace) {
    put(0, List.of("/registry/namespaces/" + namespace));
    for (String type : List.of("deployments", "services/specs", "configmaps", "secrets")) {
      put(0, numbered("/registry/" + type + "/" + namespace + "/app", APPS));
    }
    put(0, numbered("/registry/pods/" + namespace + "/app-", 20));
  }

  /**
   * A rollout, a batch, events that expire, heartbeats, and now and then a scaling or a removal.
   */
  private void quarterOfAnHour(int quarter) {
    String namespace = "team" + random.nextInt(NAMESPACES);
    long lease = grantLease();
    put(lease, numbered("/registry/events/" + namespace + "/e" + quarter + "-", 150));
    put(0, numbered("/registry/leases/kube-node-lease/node", 10));
    put(0, List.of("/registry/deployments/" + namespace + "/app" + random.nextInt(APPS)));
    delete(present("/registry/pods/" + namespace + "/"));
    pass(Duration.ofSeconds(2));
    put(0, numbered("/registry/pods/" + namespace + "/v" + quarter + "-", 5 + random.nextInt(60)));
    put(0, List.of("/registry/secrets/" + namespace + "/release." + (1_000 + quarter)));
    List<String> releases = present("/registry/secrets/" + namespace + "/release.");
    if (releases.size() > 3) {
      delete(releases.subList(0, 1));
    }
    put(0, numbered("/registry/jobs/" + namespace + "/batch", 40));
    pass(Duration.ofMinutes(5));
    delete(present("/registry/jobs/"));
    revoke(lease, present("/registry/events/"));
    if (quarter % 8 == 0) {
      put(0, List.of("/registry/namespaces/" + namespace)); // a label
      put(0, numbered("/registry/configmaps/" + namespace + "/preview", 6));
      pass(Duration.ofMinutes(5));
      delete(present("/registry/configmaps/" + namespace + "/preview"));
    }
    pass(Duration.ofSeconds(1));
    pass(Duration.ofMinutes(10));
  }

  private void pass(Duration time) {
    now = now.plus(time);
    DeletionJudge judge =
        new DeletionJudge(new ClusterKeyFacts(cluster, KeyRange.all()), DeletionRule.DEFAULT);
    judge.examine(tracker, now).ifPresent(found::add);
  }

  private static List<String> numbered(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private List<String> present(String prefix) {
    return versions.keySet().stream().filter(key -> key.startsWith(prefix)).sorted().toList();
  }

  private long grantLease() {
    return cluster
        .write(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(600).build())
        .getID();
  }

  private void put(long lease, List<String> keys) {
    put(lease, keys, "");
  }

  private void put(long lease, List<String> keys, String value) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    keys.forEach(
        key -> all.addSuccessBuilder().getRequestPutBuilder().setKey(bytes(key)).setLease(lease));
    revision = cluster.write(KVGrpc.getTxnMethod(), all.build()).getHeader().getRevision();
    for (String key : keys) {
      KeyValue.Builder row = KeyValue.newBuilder().setKey(bytes(key)).setLease(lease);
      row.setValue(bytes(value)).setVersion(versions.merge(key, 1L, Long::sum));
      row.setCreateRevision(createRevisions.computeIfAbsent(key, any -> revision));
      tracker.changed(RevisionRecord.put(new Revision(revision, 0), row.build()), now);
    }
    tracker.complete(revision);
  }

  private void delete(List<String> keys) {
    TxnRequest.Builder all = TxnRequest.newBuilder();
    keys.forEach(key -> all.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(bytes(key)));
    deleted(cluster.write(KVGrpc.getTxnMethod(), all.build()).getHeader(), keys);
  }

  private void revoke(long lease, List<String> keys) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    deleted(cluster.write(LeaseGrpc.getLeaseRevokeMethod(), request).getHeader(), keys);
  }

  private void deleted(ResponseHeader answer, List<String> keys) {
    revision = answer.getRevision();
    for (String key : keys) {
      versions.remove(key);
      createRevisions.remove(key);
      tracker.changed(RevisionRecord.delete(new Revision(revision, 0), bytes(key)), now);
    }
    tracker.complete(revision);
  }

  private static ByteString bytes(String key) {
    return ByteString.copyFromUtf8(key);
  }
}
