package io.lodestone.mvcc.compaction;

import static io.lodestone.mvcc.Requests.compact;
import static io.lodestone.mvcc.Requests.delete;
import static io.lodestone.mvcc.Requests.op;
import static io.lodestone.mvcc.Requests.put;
import static io.lodestone.mvcc.Requests.request;
import static io.lodestone.mvcc.Requests.txn;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.etcdserverpb.InternalRaftRequest;
import io.lodestone.api.etcdserverpb.PutRequest;
import io.lodestone.mvcc.TestEngine;
import io.lodestone.revisions.RevisionRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Random changes over many pages of {@link SupersededVersions}, and what a compaction keeps. */
final class LongHistory {
  private LongHistory() {}

  /** Appends puts, transactions and deletions, to keys with the numbers below {@code keys}. */
  static void append(TestEngine engine, Random random, int requests, int keys) throws IOException {
    List<InternalRaftRequest> all = new ArrayList<>();
    for (int i = 0; i < requests; i++) {
      String key = "key" + random.nextInt(keys);
      PutRequest.Builder put = put(key, "v".repeat(random.nextInt(200)));
      all.add(
          switch (random.nextInt(10)) {
            case 0 -> request(delete(key, key + "\1"));
            case 1, 2 -> request(txn(op(put), op(put(key + "\0", "second"))));
            default -> request(put);
          });
    }
    engine.applyAll(all);
  }

  /** The puts at or below {@code compact} whose key has a later row at or below {@code horizon}. */
  static Set<Revision> superseded(List<RevisionRecord> rows, long compact, long horizon) {
    Map<ByteString, RevisionRecord> newest = new HashMap<>();
    Set<Revision> superseded = new HashSet<>();
    for (RevisionRecord row : rows) {
      RevisionRecord before = row.main() <= horizon ? newest.put(row.key(), row) : null;
      if (before != null && !before.tombstone() && before.main() <= compact) {
        superseded.add(before.revision());
      }
    }
    return superseded;
  }

  static List<RevisionRecord> compacted(List<RevisionRecord> rows, long compact) {
    Set<Revision> superseded = superseded(rows, compact, compact);
    return rows.stream()
        .filter(
            row -> row.tombstone() ? row.main() >= compact : !superseded.contains(row.revision()))
        .toList();
  }
}
