package io.lodestone.revisions.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.CheckedStream;
import io.lodestone.revisions.MemoryStream;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.LeaseGone;
import io.lodestone.revisions.StreamItem.LeaseState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.leases.HolderChanges.Change;
import io.lodestone.revisions.leases.HolderChanges.Kind;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lease N has a TTL of N seconds, so the TTL of a stand-in shows whose it is. */
@NullMarked
final class LeaseEndingStreamTest {
  @TempDir Path scratch;
  private final List<StreamItem> items =
      new ArrayList<>(
          List.of(
              new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL),
              Compaction.NEVER,
              new Complete(1, Instant.EPOCH)));
  private final Map<String, KeyValue> source = new HashMap<>();
  private long revision = 1;
  private int point;

  private final List<StreamItem> restored = new ArrayList<>();
  private final Map<Long, Long> ttlByLease = new HashMap<>();
  private final Map<String, KeyValue> keys = new TreeMap<>();
  private HolderChanges changes = HolderChanges.NONE;

  @Test
  void givesLeaderKeyToItsPresentHolderUnderStandIn() throws Exception {
    grant(1, 2, 4);
    put("leader", "a", 1);
    put("member/b", "b", 2);
    put("member/d", "d", 4);
    markPoint();
    put("leader", "b", 2);

    restore();

    assertThat(state())
        .containsExactly(
            "leader=b, stand-in of 2", "member/b=b, stand-in of 2", "member/d=d, lease 4");
    assertThat(ttlByLease).doesNotContainKeys(1L, 2L);
    assertThat(changes.listed())
        .containsExactly(
            new Change(key("leader"), Kind.TAKEN_OVER, List.of(new LeaseId(1), new LeaseId(2))));
  }

  @Test
  void keepsOrderOfMutexQueueAndLeaseOfUnchangedWaiter() throws Exception {
    grant(1, 2);
    put("lock/1", "", 1);
    put("lock/2", "", 2);
    markPoint();
    delete("lock/1");
    grant(3);
    put("lock/3", "", 3);

    restore();

    assertThat(state())
        .containsExactly("lock/1=, stand-in of 1", "lock/2=, lease 2", "lock/3=, stand-in of 3");
    assertThat(keys.values()).extracting(KeyValue::getCreateRevision).containsExactly(2L, 3L, 4L);
    assertThat(keys.values()).extracting(KeyValue::getVersion).containsExactly(2L, 1L, 1L);
    assertThat(ttlByLease).doesNotContainKeys(1L, 3L);
  }

  @Test
  void endsLeaseThatQueuedAgain() throws Exception {
    grant(1);
    put("lock/1", "", 1);
    markPoint();
    delete("lock/1");
    put("lock/1", "", 1);

    restore();

    assertThat(state()).containsExactly("lock/1=, stand-in of 1");
  }

  @Test
  void leavesPointExactIfOnlyValuesChanged() throws Exception {
    grant(1, 2);
    put("leader", "first", 1);
    markPoint();
    put("leader", "second", 1);
    put("config", "bad", 0);

    restore();

    assertThat(restored).isEqualTo(items.subList(0, point));
  }

  @Test
  void keepsUnleasedKeyThatWasReplacedByLeasedOne() throws Exception {
    grant(1);
    put("config", "good", 0);
    put("lock", "", 0);
    delete("lock");
    IntStream.range(0, 150_000).forEach(i -> put("more than fit in memory", "", 0));
    delete("more than fit in memory");
    markPoint();
    delete("config");
    put("config", "bad", 1);
    put("lock", "", 1);

    restore();

    assertThat(state()).containsExactly("config=good, no lease", "lock=, stand-in of 1");
  }

  @Test
  void keepsLaterValuesOfLongLeasesOut() throws Exception {
    grant(3601, 3602, 3603);
    put("token", "good", 3601);
    markPoint();
    put("token", "bad", 3602);
    put("new", "bad", 3603);

    restore();

    assertThat(state()).containsExactly("token=good, stand-in of 3601");
    assertThat(ttlByLease).hasSize(1);
  }

  @Test
  void keepsFloodOfNewKeysOut() throws Exception {
    grant(1);
    markPoint();
    IntStream.range(0, 1100).forEach(i -> put("flood/" + i, "x".repeat(1000), 1));

    restore();

    assertThat(keys).isEmpty();
    assertThat(ttlByLease).isEmpty();
  }

  @Test
  void bringsManyDeletedKeysBackInSeveralRevisions() throws Exception {
    grant(1);
    IntStream.range(0, 3000).forEach(i -> put("session/" + i, "x".repeat(4000), 1));
    markPoint();
    IntStream.range(0, 3000).forEach(i -> delete("session/" + i));

    restore();

    assertThat(state()).hasSize(3000).allMatch(key -> key.endsWith("stand-in of 1"));
    assertThat(keys.values().stream().map(KeyValue::getModRevision).distinct())
        .hasSizeGreaterThan(10);
  }

  @Test
  void leavesKubernetesOwnLeasedKeysUnderAnyPrefix() throws Exception {
    List<String> ofKubernetes =
        List.of(
            "/registry/masterleases/192.0.2.1",
            "/registry/peerserverleases/apiserver-abc",
            "/kubernetes.io/masterleases/2001:db8::1",
            "/kubernetes.io/events/default/named-by-hand",
            "/only-events/events/default/web.186f1c0de5a7b3c2");
    List<String> names = new ArrayList<>(ofKubernetes);
    names.addAll(List.of("/registry/locks/leader", "/shop/events/consumer/leader"));
    for (int i = 0; i < names.size(); i++) {
      grant(1 + i, 101 + i);
      put(names.get(i), "old", 1 + i);
    }
    markPoint();
    IntStream.range(0, names.size()).forEach(i -> put(names.get(i), "new", 101 + i));

    restore();

    assertThat(changes.listed())
        .extracting(Change::key)
        .containsExactly(key("/registry/locks/leader"), key("/shop/events/consumer/leader"));
    assertThat(state()).filteredOn(key -> key.contains("=old, lease")).hasSameSizeAs(ofKubernetes);
  }

  @Test
  void givesSameResultByLaterBaseAsByChanges() throws Exception {
    grant(1, 2);
    put("leader", "a", 1);
    markPoint();
    grant(3);
    put("leader", "c", 3);
    put("lock", "", 2);
    restore();
    List<StreamItem> byChanges = List.copyOf(restored);

    restore(holders -> Optional.of(holders.endChanged(new MemoryStream(items))));

    assertThat(restored).isEqualTo(byChanges);
  }

  @Test
  void endsAllLeasesButThoseOfKubernetesIfLaterRevisionsAreUnknown() throws Exception {
    grant(1, 2, 3);
    put("/registry/events/default/a", "", 1);
    put("leader", "a", 2);
    markPoint();

    restore(holders -> Optional.of(holders.endAll()));

    assertThat(state())
        .containsExactly("/registry/events/default/a=, lease 1", "leader=a, stand-in of 2");
    assertThat(ttlByLease).doesNotContainKeys(2L, 3L);
  }

  private void restore() throws Exception {
    restore(
        holders -> {
          LeaseEndings endings =
              holders.endChanged(new MemoryStream(items.subList(point, items.size())));
          changes = endings.changes().orElseThrow();
          return Optional.of(endings);
        });
  }

  private void restore(LeaseEndingStream.Decision decision) throws Exception {
    restored.clear();
    RevisionStream exact = new MemoryStream(items.subList(0, point));
    try (RevisionStream stream =
        new CheckedStream(
            new LeaseEndingStream(exact, LeaseRules.DEFAULT, decision, scratch),
            StreamOrder.atBase())) {
      for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
        restored.add(item);
        apply(item);
      }
    }
  }

  private void apply(StreamItem item) {
    if (item instanceof RevisionRecord row) {
      keys.compute(row.key().toStringUtf8(), (key, old) -> row.tombstone() ? null : row.keyValue());
    } else if (item instanceof LeaseState lease) {
      ttlByLease.put(lease.id().value(), lease.grantedTtlSeconds());
    } else if (item instanceof LeaseGone gone) {
      ttlByLease.remove(gone.id().value());
    }
  }

  private List<String> state() {
    return keys.values().stream()
        .map(
            row ->
                row.getKey().toStringUtf8()
                    + "="
                    + row.getValue().toStringUtf8()
                    + ", "
                    + describe(row.getLease()))
        .toList();
  }

  private String describe(long lease) {
    if (lease == 0) {
      return "no lease";
    }
    long ttl = ttlByLease.getOrDefault(lease, -1L);
    return (ttl == lease ? "lease " : "stand-in of ") + ttl;
  }

  private void markPoint() {
    point = items.size();
  }

  private void grant(long... leases) {
    for (long id : leases) {
      items.add(new LeaseState(new LeaseId(id), id, 0));
    }
  }

  private void put(String name, String value, long lease) {
    KeyValue before =
        source.getOrDefault(name, KeyValue.newBuilder().setCreateRevision(revision + 1).build());
    KeyValue row =
        before.toBuilder()
            .setKey(key(name))
            .setValue(key(value))
            .setLease(lease)
            .setModRevision(++revision)
            .setVersion(before.getVersion() + 1)
            .build();
    source.put(name, row);
    items.add(RevisionRecord.put(new Revision(revision, 0), row));
    items.add(new Complete(revision, Instant.EPOCH));
  }

  private void delete(String name) {
    source.remove(name);
    items.add(RevisionRecord.delete(new Revision(++revision, 0), key(name)));
    items.add(new Complete(revision, Instant.EPOCH));
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(name);
  }
}
