package io.lodestone.server.maintenance;

import io.lodestone.api.LeaseId;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.etcdfile.db.SnapshotFileSink;
import io.lodestone.mvcc.Engine;
import io.lodestone.mvcc.EngineView;
import io.lodestone.mvcc.keyspace.LeaseKeys;
import io.lodestone.mvcc.stream.BaseStream;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.MemberState;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.leases.LeaseRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Writes the state of an engine at one moment to an etcd database file, row by row. The file
 * contains the keys, leases and users. Thread-safe.
 */
public final class EngineSnapshotWriter implements SnapshotWriter {
  private final Engine engine;
  private final Supplier<List<Member>> members;
  private final StreamOrigin origin;
  private final Clock clock;

  public EngineSnapshotWriter(
      Engine engine, Supplier<List<Member>> members, StreamOrigin origin, Clock clock) {
    this.engine = engine;
    this.members = members;
    this.origin = origin;
    this.clock = clock;
  }

  @Override
  public long write(Path target) throws IOException, InterruptedException {
    BaseStart start = new BaseStart(origin, clock.instant(), Reason.REQUESTED);
    try (EngineView view = settledView();
        RevisionStream base = new BaseStream(view, start);
        SnapshotFileSink sink = new SnapshotFileSink(target, StoreImportOptions.EXACT)) {
      for (StreamItem item = base.next(); !(item instanceof End); item = base.next()) {
        sink.accept(item);
        if (item instanceof Compaction) {
          writeMembers(sink);
          writeMissingLeases(view, sink);
        }
      }
      return sink.commit();
    }
  }

  /**
   * A view without a compaction in progress. During a compaction, only some of the old rows would
   * be missing.
   */
  private EngineView settledView() throws InterruptedException {
    while (true) {
      EngineView view = engine.view();
      var compacted = engine.whenCompacted(view.compactRevision());
      if (compacted.isDone()) {
        return view;
      }
      view.close();
      try {
        compacted.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("the running compaction failed", e.getCause());
      }
    }
  }

  /**
   * Adds the members. They are not part of the log, and are emitted with the base's other non-KV
   * state.
   */
  private void writeMembers(SnapshotFileSink sink) throws IOException {
    for (Member member : members.get()) {
      sink.accept(new MemberState(member));
    }
  }

  /** A replica can have a key before its lease. A cluster restored from this file needs both. */
  private static void writeMissingLeases(EngineView view, SnapshotFileSink sink)
      throws IOException {
    for (LeaseId id : LeaseKeys.missingLeases(view.stored())) {
      sink.accept(LeaseRules.DEFAULT.substituteFor(id));
    }
  }
}
