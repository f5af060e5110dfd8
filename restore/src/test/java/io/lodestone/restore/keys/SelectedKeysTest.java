package io.lodestone.restore.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.Revision;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.StreamItem.Reason;
import io.lodestone.revisions.StreamOrigin;
import io.lodestone.revisions.spill.SpillingMap;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
final class SelectedKeysTest {
  private static final BaseStart START =
      new BaseStart(new StreamOrigin(7, 1, "3.5.30"), Instant.EPOCH, Reason.INITIAL);

  @TempDir Path folder;

  /** The selection exceeds the memory, an earlier base is abandoned, and the stream breaks off. */
  @Test
  void keepsLastCompleteStateOfSelection() throws Exception {
    Random random = new Random(1);
    Map<ByteString, KeyValue> expected = new TreeMap<>(SpillingMap.ORDER);
    List<StreamItem> items = new ArrayList<>(List.of(START, put(2, "a/abandoned"), START));
    for (long revision = 2; revision <= 6_000; revision++) {
      RevisionRecord row = put(revision, (revision % 9 == 0 ? "b/" : "a/") + random.nextInt(3_000));
      boolean deletes = random.nextInt(5) == 0;
      items.add(deletes ? RevisionRecord.delete(row.revision(), row.key()) : row);
      expected.remove(row.key());
      if (!deletes && revision % 9 != 0) {
        expected.put(row.key(), row.keyValue());
      }
      if (revision >= 4_000) {
        items.add(new Complete(revision, Instant.EPOCH));
      }
    }
    items.add(put(6_001, "a/incomplete"));

    try (SelectedKeys keys =
        SelectedKeys.read(stream(items), KeySelection.prefix("a/"), Optional.empty(), folder)) {
      List<KeyValue> all = new ArrayList<>();
      for (List<KeyValue> page = keys.after(Optional.empty());
          !page.isEmpty();
          page = keys.after(Optional.of(Iterables.getLast(page).getKey()))) {
        all.addAll(page);
      }
      assertThat(keys.revision()).isEqualTo(6_000);
      assertThat(all).isEqualTo(List.copyOf(expected.values()));
      assertThat(all).allMatch(row -> keys.get(row.getKey()).equals(Optional.of(row)));
    }
    assertThat(folder).isEmptyDirectory();
  }

  private static RevisionRecord put(long revision, String key) {
    return RevisionRecord.put(
        new Revision(revision, 0),
        KeyValue.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setModRevision(revision)
            .setValue(ByteString.copyFrom(new byte[8 << 10]))
            .build());
  }

  private static RevisionStream stream(List<StreamItem> items) {
    Iterator<StreamItem> rest = items.iterator();
    return new RevisionStream() {
      @Override
      public Optional<StreamItem> poll(Duration maxWait) {
        return Optional.of(rest.hasNext() ? rest.next() : new End());
      }

      @Override
      public void close() {}
    };
  }
}
