package io.lodestone.repository.journal;

import com.google.protobuf.ByteString;
import io.lodestone.api.LeaseId;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.point.ResumePosition;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.LeaseState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/** Makes changes for the tests of journals, and reads them back. All begin after revision 1. */
@NullMarked
final class Histories {
  static final Lineage LINEAGE = new Lineage(7, 1);

  private Histories() {}

  static Complete mark(long revision) {
    return new Complete(revision, Instant.ofEpochSecond(1_800_000_000 + revision, revision));
  }

  static RevisionRecord row(long main, int sub, int bytes) {
    byte[] value = new byte[bytes];
    new Random(main * 100 + sub).nextBytes(value);
    return RevisionRecord.put(
        new Revision(main, sub),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8("key-" + sub))
            .setValue(ByteString.copyFrom(value))
            .setModRevision(main)
            .build());
  }

  /** The revisions [from, to], each with a lease and two rows of {@code bytes}. */
  static List<StreamItem> revisions(long from, long to, int bytes) {
    List<StreamItem> items = new ArrayList<>();
    for (long main = from; main <= to; main++) {
      items.addAll(
          List.of(
              new LeaseState(new LeaseId(main), 60, 59),
              row(main, 0, bytes),
              row(main, 1, bytes),
              mark(main)));
    }
    return items;
  }

  static ResumePosition.End end(Complete mark) {
    return new ResumePosition.End(mark.revision(), mark.at(), Compaction.NEVER, Map.of());
  }

  static Checkpoint start() {
    return Checkpoint.after(List.of("127.0.0.1:2379"), end(mark(1)), Optional.empty());
  }

  /** What a restarted agent would append to a log that ends at {@code revision}. */
  static List<StreamItem> replayed(JournalFolder folder, long revision) throws IOException {
    try (Journal journal = Journal.open(folder).orElseThrow()) {
      JournalReplay replay =
          JournalReplay.after(journal, end(mark(revision)), Optional.empty()).orElseThrow();
      List<StreamItem> items = new ArrayList<>();
      for (var item = replay.poll(Duration.ZERO);
          item.isPresent();
          item = replay.poll(Duration.ZERO)) {
        items.add(item.get());
      }
      return items;
    }
  }
}
