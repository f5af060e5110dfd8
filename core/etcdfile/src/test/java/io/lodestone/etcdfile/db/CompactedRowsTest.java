package io.lodestone.etcdfile.db;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.LeasePolicy;
import io.lodestone.revisions.RandomHistory;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.StoreImportOptions;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Compaction;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Databases that are written without their compacted rows. */
final class CompactedRowsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(longs = {0, 1000})
  void keepsHashesOfRandomHistories(long bump) throws IOException {
    StoreImportOptions rules = new StoreImportOptions(LeasePolicy.FULL, bump);
    int shrunk = 0;
    for (int seed = 0; seed < 30; seed++) {
      List<StreamItem> items = new RandomHistory(seed).stream(30, 400);
      Path whole = write(items, rules, "whole");
      Path small = write(items, rules.omittingCompacted(), "small");
      assertThat(hashes(small)).as("seed %d", seed).isEqualTo(hashes(whole));
      shrunk += Files.size(small) < Files.size(whole) ? 1 : 0;
    }
    assertThat(shrunk).isGreaterThan(15);
  }

  private Path write(List<StreamItem> items, StoreImportOptions rules, String name)
      throws IOException {
    Path file = folder.resolve(name);
    try (DatabaseBuilder builder = new DatabaseBuilder(file, rules)) {
      for (StreamItem item : items) {
        builder.accept(item);
      }
      long unused = builder.finishSnapshot();
    }
    return file;
  }

  /** Returns the hashes of old and new members at each revision that can still be read. */
  private static List<HashKv> hashes(Path file) throws IOException {
    List<HashKv> hashes = new ArrayList<>();
    try (EtcdDatabase database = EtcdDatabase.open(file)) {
      long compacted = database.compaction().scheduled();
      for (long at = database.revision(); at >= Math.max(1, compacted); at -= 7) {
        hashes.add(HashKv.of(database.rows(), compacted, at));
        hashes.add(HashKv.asBefore3516(database.rows(), compacted, at));
      }
    }
    return hashes;
  }

  /** A recovery sends such a file to its machines, if the backup lacks the last compaction. */
  @Test
  void leavesOutHistoryOfSnapshotFileAfterBump() throws IOException {
    KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("status"));
    row.setValue(ByteString.copyFrom(new byte[100_000])).setCreateRevision(2);
    List<StreamItem> items = new ArrayList<>();
    items.add(new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL));
    items.add(Compaction.NEVER);
    for (long revision = 2; revision <= 30; revision++) {
      row.setModRevision(revision).setVersion(revision - 1);
      items.add(RevisionRecord.put(new Revision(revision, 0), row.build()));
    }
    items.add(new Complete(30, Instant.EPOCH));

    Path file =
        write(items, new StoreImportOptions(LeasePolicy.FULL, 1000).omittingCompacted(), "db");

    assertThat(Files.size(file)).isLessThan(200_000);
  }

  @Test
  void boundsFileDuringLongLog() throws IOException {
    Path file = folder.resolve("db");
    KeyValue.Builder row = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("status"));
    row.setValue(ByteString.copyFrom(new byte[1 << 20])).setCreateRevision(2);
    try (DatabaseBuilder builder =
        new DatabaseBuilder(file, StoreImportOptions.EXACT.omittingCompacted())) {
      builder.accept(new BaseStart(StreamOrigin.UNKNOWN, Instant.EPOCH, Reason.INITIAL));
      builder.accept(Compaction.NEVER);
      builder.accept(new Complete(1, Instant.EPOCH));
      for (long revision = 2; revision <= 100; revision++) {
        row.setModRevision(revision).setVersion(revision - 1);
        builder.accept(RevisionRecord.put(new Revision(revision, 0), row.build()));
        builder.accept(new Complete(revision, Instant.EPOCH));
        builder.accept(new Compaction(revision, -1));
        assertThat(Files.size(file)).isLessThan(20 << 20);
      }
      assertThat(builder.finishSnapshot()).isEqualTo(100);
    }
    assertThat(Files.size(file)).isLessThan(2 << 20);
    assertThat(folder).isDirectoryNotContaining(path -> !path.equals(file));
  }
}
