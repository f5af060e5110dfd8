package io.lodestone.etcdfile.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyRange;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.LeaseRevokeRequest;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.etcdfile.db.ItemReader;
import io.lodestone.revisions.RevisionRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys that a log touches, held against a TreeMap of all keys. */
final class ReplayedKeysTest {
  private static final KeyRange TOUCHED =
      new KeyRange(ByteString.copyFromUtf8("k2"), ByteString.copyFromUtf8("k6"));
  private static final long TOUCHED_LEASES = 3;

  @TempDir Path folder;

  private final Random random = new Random(4);
  private final Map<ByteString, KeyValue> expected =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /** Without any memory for them, all states are in files. */
  @ParameterizedTest
  @ValueSource(longs = {0, 2_000, Long.MAX_VALUE})
  void loadedAndChangedKeysAreThoseOfATreeMap(long mostBytes) throws Exception {
    List<RevisionRecord> rows = new ArrayList<>();
    for (int revision = 2; revision < 2_000; revision++) {
      rows.add(change(revision));
    }
    try (ReplayedKeys keys = new ReplayedKeys(touched(), folder, mostBytes, mostBytes)) {
      keys.load(
          visitor -> {
            for (RevisionRecord row : rows) {
              assertThat(visitor.row(row)).isTrue();
            }
          });
      assertSame(keys);
      for (int revision = 2_000; revision < 4_000; revision++) {
        RevisionRecord row = change(revision);
        Optional<KeyValue> before = keys.get(row.key());
        if (!row.tombstone()) {
          keys.put(row.keyValue(), before.map(KeyValue::getLease).orElse(0L));
        } else if (before.isPresent()) {
          keys.delete(before.get());
        }
        if (revision % 100 == 0) {
          assertSame(keys);
        }
      }
    }
    assertThat(folder).isEmptyDirectory();
  }

  private RevisionRecord change(int main) {
    ByteString key = ByteString.copyFromUtf8("k" + random.nextInt(80));
    Revision revision = new Revision(main, 0);
    if (random.nextInt(4) == 0) {
      expected.remove(key);
      return RevisionRecord.delete(revision, key);
    }
    KeyValue put =
        KeyValue.newBuilder()
            .setKey(key)
            .setModRevision(main)
            .setLease(random.nextInt(6))
            .setValue(ByteString.copyFromUtf8("v" + main))
            .build();
    expected.put(key, put);
    return RevisionRecord.put(revision, put);
  }

  /** A log that compares the values of a range of keys, and revokes some of the leases. */
  private static TouchedKeys touched() {
    TouchedKeys touched = new TouchedKeys();
    Compare compare =
        Compare.newBuilder()
            .setKey(TOUCHED.start())
            .setRangeEnd(TOUCHED.end())
            .setTarget(Compare.CompareTarget.VALUE)
            .build();
    touched.add(
        InternalRaftRequest.newBuilder()
            .setTxn(TxnRequest.newBuilder().addCompare(compare))
            .build());
    for (long lease = 0; lease <= TOUCHED_LEASES; lease++) {
      touched.add(
          InternalRaftRequest.newBuilder()
              .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease))
              .build());
    }
    return touched;
  }

  private void assertSame(ReplayedKeys keys) throws Exception {
    assertThat(all(keys.in(TOUCHED)))
        .containsExactlyElementsOf(
            expected.values().stream().filter(key -> TOUCHED.contains(key.getKey())).toList());
    for (long lease = 1; lease <= TOUCHED_LEASES; lease++) {
      long id = lease;
      List<ByteString> attached =
          expected.values().stream()
              .filter(key -> key.getLease() == id)
              .map(KeyValue::getKey)
              .toList();
      assertThat(all(keys.ofLease(id)))
          .extracting(KeyValue::getKey)
          .containsExactlyElementsOf(attached);
      assertThat(AuthReplay.attachedKeys(keys).ofLease(id)).containsExactlyElementsOf(attached);
    }
  }

  private static List<KeyValue> all(ItemReader<KeyValue> reader) throws Exception {
    List<KeyValue> all = new ArrayList<>();
    for (Optional<KeyValue> key = reader.next(); key.isPresent(); key = reader.next()) {
      all.add(key.get());
    }
    return all;
  }
}
