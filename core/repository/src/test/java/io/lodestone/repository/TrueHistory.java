package io.lodestone.repository;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.RepositoryWriter;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RandomHistory;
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
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A cluster whose state is known at every revision, and the agent that backs it up. */
@NullMarked
final class TrueHistory {
  static final long LAST_REVISION = 100;

  private final long seed;
  private final List<StreamItem> all;

  TrueHistory(long seed) {
    this.seed = seed;
    this.all = new RandomHistory(seed).stream(1, LAST_REVISION);
  }

  /** The live keys and leases after some items. */
  record State(long revision, Map<ByteString, RevisionRecord> keys, Set<LeaseId> leases) {
    static State after(List<StreamItem> items) {
      long revision = 0;
      Map<ByteString, RevisionRecord> keys = new HashMap<>();
      Set<LeaseId> leases = new HashSet<>();
      for (StreamItem item : items) {
        if (item instanceof BaseStart) {
          keys.clear();
          leases.clear();
        } else if (item instanceof RevisionRecord row) {
          keys.compute(row.key(), (key, old) -> row.tombstone() ? null : row);
        } else if (item instanceof LeaseState lease) {
          leases.add(lease.id());
        } else if (item instanceof LeaseGone gone) {
          leases.remove(gone.id());
        } else if (item instanceof Complete mark) {
          revision = mark.revision();
        }
      }
      return new State(revision, keys, leases);
    }

    /** Takes the items as they come, without the checks of their order that a restore adds. */
    static State restoredFrom(RepositorySource source) throws IOException, InterruptedException {
      List<StreamItem> items = new ArrayList<>();
      try (RevisionStream stream = source.openAtBase(Reason.INITIAL)) {
        for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
          items.add(item);
        }
      }
      return after(items);
    }
  }

  State at(long revision) {
    return State.after(all.subList(0, endOf(all, revision)));
  }

  /** The items after revision {@code after}, up to {@code last}. */
  List<StreamItem> changes(long after, long last) {
    return all.subList(endOf(all, after), endOf(all, last)).stream()
        .filter(item -> !(item instanceof Compaction))
        .toList();
  }

  /** Every version of every key. */
  List<KeyValue> rows() {
    return Streams.stream(Iterables.filter(all, RevisionRecord.class))
        .map(RevisionRecord::keyValue)
        .toList();
  }

  Instant timeOf(long revision) {
    return ((Complete) all.get(endOf(all, revision) - 1)).at();
  }

  List<StreamItem> base(long revision) {
    return new RandomHistory(seed).stream(revision, revision);
  }

  private static int endOf(List<StreamItem> items, long revision) {
    for (int i = items.size(); i > 0; i--) {
      if (items.get(i - 1) instanceof Complete mark && mark.revision() <= revision) {
        return i;
      }
    }
    return 0;
  }

  /**
   * Runs an agent up to revision {@code last}. It continues the log, or takes a base at {@code
   * base} if there is none.
   */
  Lineage continueBackup(ObjectStore store, ContentCipher keys, long base, long last)
      throws IOException, InterruptedException {
    try (RepositoryWriter writer = writer(store, keys)) {
      if (writer.resumeFrom().end().isEmpty()) {
        Histories.feed(writer, base(base), 1);
      }
      Histories.feed(writer, changes(writer.end().orElseThrow().revision(), last), 3);
      return writer.lineage();
    }
  }

  /** Runs an agent that takes a base, and then follows the cluster up to {@code last}. */
  void backUp(ObjectStore store, ContentCipher keys, long base, long last)
      throws IOException, InterruptedException {
    try (RepositoryWriter writer = writer(store, keys)) {
      Histories.feed(writer, base(base), 1);
      Histories.feed(writer, changes(base, last), 3);
    }
  }

  static RepositoryWriter writer(ObjectStore store, ContentCipher keys) throws IOException {
    return Writers.open(
        Repository.openOrCreate(store, keys),
        Histories.CLUSTER,
        Histories.HOLDER,
        TakeoverTimeout.WHEN_SILENT,
        Histories.SMALL_PARTS);
  }
}
