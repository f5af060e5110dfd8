package io.lodestone.repository;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrder;
import io.lodestone.revisions.StreamOrigin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A cluster's history as an agent receives it: one put a second, each a revision. */
public final class SimulatedCluster {

  private static final int KEYS = 12;

  private final long id;
  private final Random random;
  private final List<RevisionRecord> rows = new ArrayList<>();
  private long revision = 1;
  private Instant now;

  public SimulatedCluster(long id, long seed, Instant start) {
    this.id = id;
    this.random = new Random(seed);
    this.now = start;
  }

  /** A cluster that was restored from this one at a revision, a minute from now. */
  public SimulatedCluster restored(long newId, long at) {
    SimulatedCluster restored = new SimulatedCluster(newId, random.nextLong(), now.plusSeconds(60));
    rows.stream().filter(row -> row.main() <= at).forEach(restored.rows::add);
    restored.revision = at;
    return restored;
  }

  /** A cluster that was restored from a point without keys, and bumped to {@code start}. */
  SimulatedCluster restoredEmpty(long newId, long start) {
    SimulatedCluster restored = restored(newId, 0);
    restored.rows.add(new RevisionRecord(new Revision(start, 0), false, ByteString.EMPTY));
    restored.revision = start;
    return restored;
  }

  public long id() {
    return id;
  }

  public Instant now() {
    return now;
  }

  public long revision() {
    return revision;
  }

  public void moveClock(Duration by) {
    now = now.plus(by);
  }

  /** Makes so many revisions. */
  public List<StreamItem> write(int count) {
    List<StreamItem> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[1_200];
      random.nextBytes(value);
      KeyValue put =
          KeyValue.newBuilder()
              .setKey(ByteString.copyFromUtf8("key-" + ++revision % KEYS))
              .setModRevision(revision)
              .setCreateRevision(revision)
              .setVersion(1)
              .setValue(ByteString.copyFrom(value))
              .build();
      rows.add(RevisionRecord.put(new Revision(revision, 0), put));
      items.add(Iterables.getLast(rows));
      items.addAll(idle());
    }
    return items;
  }

  /** Lets a second pass. */
  public List<StreamItem> idle() {
    now = now.plusSeconds(1);
    return List.of(new Complete(revision, now));
  }

  /** Returns a base of the present state; {@code compacted} is -1 for never. */
  public List<StreamItem> base(Reason reason, long compacted) {
    now = now.plusSeconds(1);
    List<StreamItem> items = new ArrayList<>();
    items.add(new BaseStart(new StreamOrigin(id, 1, "3.5.30"), now, reason));
    items.add(new Compaction(compacted, compacted));
    rows.stream().filter(row -> row.main() + KEYS > compacted).forEach(items::add);
    items.add(new Complete(revision, now));
    return items;
  }

  /** The last row of each key at a revision. */
  Map<ByteString, RevisionRecord> stateAt(long at) {
    Map<ByteString, RevisionRecord> state = new HashMap<>();
    rows.stream().filter(row -> row.main() <= at).forEach(row -> state.put(row.key(), row));
    return state;
  }

  /** Stores items as an agent that starts, commits each list, and stops. */
  public Lineage backUp(ObjectStore store, List<List<StreamItem>> commits) throws Exception {
    Repository repository = Repository.openOrCreate(store);
    try (RepositoryWriter writer =
        Writers.open(
            repository, id, Histories.HOLDER, TakeoverTimeout.WHEN_SILENT, Histories.SMALL_PARTS)) {
      for (List<StreamItem> items : commits) {
        Histories.feed(writer, items, Integer.MAX_VALUE);
      }
      return writer.lineage();
    }
  }

  /** The state that a restore makes of a source: the last row of each key after the last base. */
  static Map<ByteString, RevisionRecord> restore(RepositorySource source) throws Exception {
    Map<ByteString, RevisionRecord> state = new HashMap<>();
    for (StreamItem item :
        Histories.read(source.openAtBase(Reason.INITIAL), StreamOrder.atBase())) {
      if (item instanceof BaseStart) {
        state.clear();
      } else if (item instanceof RevisionRecord row) {
        state.put(row.key(), row);
      }
    }
    return state;
  }
}
